import { parseArgs } from 'node:util';
import { stringify } from 'yaml';
import { readManifests } from '../activities/access/manifests.ts';
import { platformNames } from '../domain/platform/platform.ts';

const usage =
  'node scripts/rbac.ts --masters NAME,… [--platform openshift|kubeadm] [--machine-health-checks NAME,…] [--node-health-checks NAME,…] > rbac.yaml';
const option = { type: 'string', default: '' } as const;

function namesIn(list: string): string[] {
  return list.split(',').filter((name) => name !== '');
}

/** Prints the roles in deploy/rbac/ with a cluster's own resource names, ready for `kubectl apply -f`. */
try {
  const { values } = parseArgs({
    options: {
      platform: { type: 'string', default: 'openshift' },
      masters: option,
      'machine-health-checks': option,
      'node-health-checks': option,
    },
  });
  const platformName = platformNames.find((name) => name === values.platform);
  if (!platformName) throw new Error(`'${values.platform}' is not a supported platform`);
  const own = {
    masters: namesIn(values.masters),
    machineHealthChecks: namesIn(values['machine-health-checks']),
    nodeHealthChecks: namesIn(values['node-health-checks']),
  };
  const manifests = [...readManifests(own, { pods: false, platformName }).values()].flat();
  process.stdout.write(manifests.map((manifest) => stringify(manifest)).join('---\n'));
} catch (error) {
  console.error(`${(error as Error).message}\n${usage}`);
  process.exitCode = 2;
}
