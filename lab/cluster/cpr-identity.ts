import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { stringify } from 'yaml';
import { PermanentFailure } from '../host/wait.ts';
import { sshConfigPath } from '../node/ssh.ts';
import { addressOf, type LabSettings, LOGIN_USER, MASTERS } from '../settings.ts';
import { type Api, mintToken } from './api/client.ts';
import type { ClusterPki } from './certificates/cluster-pki.ts';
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
export async function makeIdentity(
  settings: LabSettings,
  pki: ClusterPki,
  api: Api,
  kubectl: (args: string[]) => Promise<string>,
  rbacDir = RBAC_DIR,
): Promise<void> {
  requireRbac(rbacDir);
  await kubectl(['apply', '-f', rbacDir]);
  const token = await mintToken(api, CPR_NAMESPACE, CPR_ACCOUNT);
  const kubeconfig = hostKubeconfig(settings, pki, CPR_ACCOUNT, { token });
  mkdirSync(settings.dir, { recursive: true });
  writeFileSync(join(settings.dir, 'cpr.kubeconfig'), kubeconfig, { mode: 0o600 });
  writeFileSync(inventoryPath(settings), inventory(settings, await snapshotRecipient(settings)));
}

function requireRbac(dir: string): void {
  if (existsSync(dir) && readdirSync(dir).some((file) => file.endsWith('.yaml'))) return;
  throw new PermanentFailure(`${dir} has no manifests; expected the RBAC roles of the cpr service account.`);
}

/** The lab's `clusters.yaml`, with short timeouts. */
function inventory(settings: LabSettings, recipient: string): string {
  const masters = MASTERS.map((node) => [node, { address: addressOf(settings, node) }] as const);
  return stringify(
    {
      clusters: {
        [settings.name]: {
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
