import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { stringify } from 'yaml';
import { readManifests } from '../../activities/access/manifests.ts';
import { exampleNames } from '../../activities/access/own-names.ts';
import type { Lab } from '../handle.ts';
import { sshConfigPath } from '../node/ssh.ts';
import { addressOf, inventoryPath, type LabSettings, LOGIN_USER } from '../settings.ts';
import { mintToken } from './api/client.ts';
import { hostKubeconfig } from './node-files/kubeconfig.ts';

/** The only identity that the runbooks use; its roles are in deploy/rbac. */
const CPR_NAMESPACE = 'control-plane-recovery';
const CPR_ACCOUNT = 'cpr';
export const CPR_USER = `system:serviceaccount:${CPR_NAMESPACE}:${CPR_ACCOUNT}`;

/** Creates cpr's service account and roles, and writes its kubeconfig and inventory for the lab. */
export async function makeIdentity(lab: Lab, signal?: AbortSignal): Promise<void> {
  const { settings, api } = lab;
  mkdirSync(settings.dir, { recursive: true });
  const roles = join(settings.dir, 'rbac.yaml');
  const names = { ...exampleNames, masters: [...lab.masters] };
  const platformName = lab.platform === 'kubeadm' ? 'kubeadm' : 'openshift';
  const manifests = [...readManifests(names, { pods: false, platformName }).values()].flat();
  writeFileSync(roles, manifests.map((manifest) => stringify(manifest)).join('---\n'));
  await lab.kubectl(['apply', '-f', roles], { signal });
  const token = await mintToken(api, CPR_NAMESPACE, CPR_ACCOUNT);
  const kubeconfig = hostKubeconfig(lab, CPR_ACCOUNT, { token });
  writeFileSync(join(settings.dir, 'cpr.kubeconfig'), kubeconfig, { mode: 0o600 });
  writeFileSync(inventoryPath(settings), inventory(lab, await snapshotRecipient(settings)));
}

/** The lab's `clusters.yaml`, with short timeouts. */
function inventory(lab: Lab, recipient: string): string {
  const { settings, platform } = lab;
  const masters = lab.masters.map((node) => [node, { address: addressOf(settings, node) }] as const);
  return stringify(
    {
      clusters: {
        [settings.name]: {
          ...(platform === 'kubeadm' && { platform }),
          api: { kubeconfig: join(settings.dir, 'cpr.kubeconfig') },
          ssh: { user: LOGIN_USER, config: sshConfigPath(settings) },
          masters: Object.fromEntries(masters),
          approvals: 'open',
          snapshots: { directory: join(settings.dir, 'snapshots'), recipient, keep: 5 },
          policy: { gateDeadline: '1h', reobserveEvery: '30s', soak: '5s' },
        },
      },
    },
    { lineWidth: 0 },
  );
}

/**
 * The public key for the lab's encrypted snapshot copies, generated on first use. The private key is stored next to
 * them, which is unsafe in production, and is deleted with the lab.
 */
async function snapshotRecipient(settings: LabSettings): Promise<string> {
  const file = join(settings.dir, 'snapshots.identity');
  if (!existsSync(file)) writeFileSync(file, `${await generateX25519Identity()}\n`, { mode: 0o600 });
  return identityToRecipient(readFileSync(file, 'utf8').trim());
}
