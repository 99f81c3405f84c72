import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { parseAllDocuments, stringify } from 'yaml';
import type { Lab } from '../handle.ts';
import { PermanentFailure } from '../host/wait.ts';
import { sshConfigPath } from '../node/ssh.ts';
import { addressOf, type LabSettings, LOGIN_USER } from '../settings.ts';
import { listOf, mintToken } from './api/client.ts';
import { hostKubeconfig } from './node-files/kubeconfig.ts';

/** The only identity that the runbooks use; its roles are in deploy/rbac. */
const CPR_NAMESPACE = 'control-plane-recovery';
const CPR_ACCOUNT = 'cpr';
export const CPR_USER = `system:serviceaccount:${CPR_NAMESPACE}:${CPR_ACCOUNT}`;

const RBAC_DIR = join(import.meta.dirname, '../../deploy/rbac');

export function inventoryPath(settings: LabSettings): string {
  return join(settings.dir, 'clusters.yaml');
}

/** Creates cpr's service account and roles, and writes its kubeconfig and inventory for the lab. */
export async function makeIdentity(lab: Lab, signal?: AbortSignal): Promise<void> {
  const { settings, api } = lab;
  const namespaces = (await listOf(api, '/api/v1/namespaces')).map(({ metadata }) => metadata.name);
  const files = applicableFiles(RBAC_DIR, [...namespaces, CPR_NAMESPACE]);
  await lab.kubectl(['apply', ...files.flatMap((file) => ['-f', file])], { signal });
  const token = await mintToken(api, CPR_NAMESPACE, CPR_ACCOUNT);
  const kubeconfig = hostKubeconfig(lab, CPR_ACCOUNT, { token });
  mkdirSync(settings.dir, { recursive: true });
  writeFileSync(join(settings.dir, 'cpr.kubeconfig'), kubeconfig, { mode: 0o600 });
  writeFileSync(inventoryPath(settings), inventory(lab, await snapshotRecipient(settings)));
}

/** The manifests in `dir` that use only these namespaces. A kubeadm cluster has none of OpenShift's. */
export function applicableFiles(dir: string, namespaces: readonly string[]): string[] {
  const names = existsSync(dir) ? readdirSync(dir).filter((name) => name.endsWith('.yaml')) : [];
  if (names.length === 0)
    throw new PermanentFailure(
      `${dir} has no manifests; expected the RBAC roles of the cpr service account.`,
    );
  const isApplicable = (file: string) =>
    parseAllDocuments(readFileSync(file, 'utf8')).every((object) => {
      const namespace = object.getIn(['metadata', 'namespace']);
      return typeof namespace !== 'string' || namespaces.includes(namespace);
    });
  return names
    .toSorted()
    .map((name) => join(dir, name))
    .filter(isApplicable);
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
