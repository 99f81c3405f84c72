import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { PermanentFailure } from '../host/wait.ts';
import { sshConfigPath } from '../node/ssh.ts';
import { addressOf, apiIntName, type LabSettings, LOGIN_USER, MASTERS } from '../settings.ts';
import { type Api, apiUrl } from './api/client.ts';
import type { ClusterPki } from './certificates/cluster-pki.ts';
import { kubeconfig } from './node-files/kubeconfig.ts';
import { snapshotSettings } from './snapshot-key.ts';

/** The only identity that the runbooks use; its roles are in deploy/rbac. */
const CPR_NAMESPACE = 'control-plane-recovery';
const CPR_ACCOUNT = 'cpr';
export const CPR_USER = `system:serviceaccount:${CPR_NAMESPACE}:${CPR_ACCOUNT}`;

const RBAC_DIR = join(import.meta.dirname, '../../deploy/rbac');
/** Longer than the lifetime of any lab. */
const TOKEN_SECONDS = 30 * 24 * 3600;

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
  const token = await mintToken(api);
  writeKubeconfig(settings, pki, token);
  writeFileSync(inventoryPath(settings), inventory(settings, await snapshotSettings(settings)));
}

function requireRbac(dir: string): void {
  if (existsSync(dir) && readdirSync(dir).some((file) => file.endsWith('.yaml'))) return;
  throw new PermanentFailure(`${dir} has no manifests; expected the RBAC roles of the cpr service account.`);
}

async function mintToken(api: Api): Promise<string> {
  const path = `/api/v1/namespaces/${CPR_NAMESPACE}/serviceaccounts/${CPR_ACCOUNT}/token`;
  const body = {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'TokenRequest',
    spec: { expirationSeconds: TOKEN_SECONDS },
  };
  const { status } = await api.send<{ status: { token: string } }>('POST', path, body);
  return status.token;
}

function writeKubeconfig(settings: LabSettings, pki: ClusterPki, token: string): void {
  const content = kubeconfig({
    server: apiUrl(settings),
    tlsServerName: apiIntName(settings),
    ca: pki.read('kube-apiserver-server-ca.crt'),
    user: CPR_ACCOUNT,
    credential: { token },
  });
  mkdirSync(settings.dir, { recursive: true });
  writeFileSync(join(settings.dir, 'cpr.kubeconfig'), content, { mode: 0o600 });
}

/** The lab's `clusters.yaml`, with short timeouts. */
function inventory(settings: LabSettings, snapshots: Awaited<ReturnType<typeof snapshotSettings>>): string {
  const masters = MASTERS.map((node) => [node, { address: addressOf(settings, node) }] as const);
  return stringify(
    {
      clusters: {
        [settings.name]: {
          api: { kubeconfig: join(settings.dir, 'cpr.kubeconfig') },
          ssh: { user: LOGIN_USER, config: sshConfigPath(settings) },
          masters: Object.fromEntries(masters),
          approvals: 'open',
          snapshots,
          policy: { gateDeadline: '1h', reobserveEvery: '30s', soak: '5s' },
        },
      },
    },
    { lineWidth: 0 },
  );
}
