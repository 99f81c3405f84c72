import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { during } from '../../../lib/progress.ts';
import { remove } from '../../cluster/api/client.ts';
import {
  BOOTSTRAPPER,
  BOOTSTRAPPER_NAMESPACE,
  BOOTSTRAPPER_USER,
  SERVER_CA,
} from '../../cluster/certificates/cluster-pki.ts';
import { clusterObjects } from '../../cluster/initial-objects.ts';
import { kubeconfig } from '../../cluster/node-files/kubeconfig.ts';
import { BOOTSTRAP_KUBECONFIG } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import { apiIntName } from '../../settings.ts';
import type { Fault } from '../fault.ts';
import { readText, writeSecret } from '../shared/node-files.ts';
import { on } from '../shared/node-health.ts';
import { deleteSavedFiles, isSaved, restoreFiles, saveFiles } from '../shared/saved-files.ts';

/** Both faults share one backup, so that removing either restores the correct file. */
const SAVED = 'bootstrap-credential';
/** Identifies the lab's tokens. The key ID of a real token is a hash. */
const REJECTED_KEY = 'lab-rejected-';

/**
 * The kubelet reads this file only if it has no client certificate, so these two faults have no effect on their own.
 * Inject them before a fault that removes the certificate.
 */
export const bootstrapRejected: Fault = {
  name: 'bootstrap-rejected',
  onWorkers: true,
  sentence: 'The token in the bootstrap kubeconfig is rejected; the running kubelet does not need it.',
  symptom:
    'The API returns Unauthorized for requests with that kubeconfig; no other symptom until the certificate is lost.',
  heal: 'Restore the bootstrap kubeconfig from the off-node backup.',
  break: (lab, node, { progress, signal }) =>
    during(progress, `${node}: the bootstrap token is rejected`, async () => {
      await saveWorking(lab, node);
      await writeRejectedBootstrapFile(lab, node);
      const rejected = async () =>
        /Unauthorized|must be logged in/.test(await whoAmI(lab, node)) || 'accepted';
      await waitUntil(`${node}: bootstrap token rejected`, rejected, { withinMs: 30_000, signal });
    }),
  healByForce: restoreBootstrapKubeconfig,
};

export const bootstrapAbsent: Fault = {
  name: 'bootstrap-absent',
  onWorkers: true,
  sentence: 'The bootstrap kubeconfig is missing; the running kubelet does not need it.',
  symptom: `The file ${BOOTSTRAP_KUBECONFIG} does not exist; no other symptom until the kubelet restarts without a certificate.`,
  heal: 'Restore the bootstrap kubeconfig from the off-node backup.',
  break: (lab, node, { progress }) =>
    during(progress, `${node}: bootstrap kubeconfig removed`, async () => {
      await saveWorking(lab, node);
      await on(lab, node, 'rm', '-f', BOOTSTRAP_KUBECONFIG);
    }),
  healByForce: restoreBootstrapKubeconfig,
};

const SECRET = `/api/v1/namespaces/${BOOTSTRAPPER_NAMESPACE}/secrets/${BOOTSTRAPPER}-token`;

export const bootstrapSecretMissing: Fault = {
  name: 'bootstrap-secret-missing',
  sentence:
    'The token secret needed to create a durable bootstrap kubeconfig is missing; the files on the masters are unchanged.',
  symptom: `kubectl get secret ${BOOTSTRAPPER}-token -n ${BOOTSTRAPPER_NAMESPACE} returns NotFound.`,
  heal: 'Reapply the secret; kube-controller-manager adds a token.',

  break: (lab, _node, { progress }) =>
    during(progress, `secret ${BOOTSTRAPPER}-token deleted`, () => remove(lab.api, SECRET)),

  healByForce: (lab, _node, { progress, signal }) =>
    during(progress, `secret ${BOOTSTRAPPER}-token contains a token`, async () => {
      await lab.kubectl(['apply', '-f', '-'], { input: clusterObjects() });
      await waitUntil('a token in the secret', () => holdsToken(lab), { withinMs: 60_000, signal });
    }),
};

/** A file that one of these faults already broke must not overwrite the backup. */
async function saveWorking(lab: Lab, node: string): Promise<void> {
  if (!(await isBroken(lab, node))) await saveFiles(lab, SAVED, node, [BOOTSTRAP_KUBECONFIG]);
}

async function isBroken(lab: Lab, node: string): Promise<boolean> {
  const text = await readText(lab, node, BOOTSTRAP_KUBECONFIG);
  return text === undefined || keyIdOf(text).startsWith(REJECTED_KEY);
}

/** Keeps a file that was repaired in the meantime, unless its token expires, which means an interrupted recovery. */
async function restoreBootstrapKubeconfig(lab: Lab, node: string): Promise<void> {
  const needsRestore = (await isBroken(lab, node)) || (await expires(lab, node));
  if (isSaved(lab, SAVED, node) && needsRestore) await restoreFiles(lab, SAVED, node);
  deleteSavedFiles(lab, SAVED, node);
}

async function expires(lab: Lab, node: string): Promise<boolean> {
  const text = (await readText(lab, node, BOOTSTRAP_KUBECONFIG)) ?? '';
  const [, payload = ''] = /eyJ[\w-]+\.(eyJ[\w-]+)\./.exec(text) ?? [];
  return Buffer.from(payload, 'base64url').toString('utf8').includes('"exp"');
}

async function whoAmI(lab: Lab, node: string): Promise<string> {
  const argv = ['kubectl', `--kubeconfig=${BOOTSTRAP_KUBECONFIG}`, '--request-timeout=10s', 'auth', 'whoami'];
  const { stdout, stderr } = await lab.sh(node, argv);
  return stdout + stderr;
}

export async function writeRejectedBootstrapFile(lab: Lab, node: string): Promise<void> {
  const content = kubeconfig({
    server: `https://${apiIntName(lab.settings)}:6443`,
    ca: lab.pki.read(SERVER_CA),
    user: 'kubelet',
    credential: { token: rejectedToken() },
  });
  await writeSecret(lab, node, BOOTSTRAP_KUBECONFIG, content);
}

/** A well-formed token for the correct account, signed with an untrusted key, as after a key rotation. */
function rejectedToken(): string {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const account = 'kubernetes.io/serviceaccount';
  const claims = {
    iss: 'kubernetes/serviceaccount',
    [`${account}/namespace`]: BOOTSTRAPPER_NAMESPACE,
    [`${account}/secret.name`]: `${BOOTSTRAPPER}-token`,
    [`${account}/service-account.name`]: BOOTSTRAPPER,
    [`${account}/service-account.uid`]: randomUUID(),
    sub: BOOTSTRAPPER_USER,
  };
  const header = { alg: 'RS256', kid: `${REJECTED_KEY}${randomUUID()}` };
  const signed = `${jwtPart(header)}.${jwtPart(claims)}`;
  return `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
}

function jwtPart(value: unknown): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url');
}

/** The key ID of a kubeconfig's token, or an empty string. */
function keyIdOf(text: string): string {
  const [, header = ''] = /\b(eyJ[\w-]+)\.[\w-]+\.[\w-]+/.exec(text) ?? [];
  try {
    const { kid } = JSON.parse(Buffer.from(header, 'base64url').toString('utf8')) as { kid?: unknown };
    return typeof kid === 'string' ? kid : '';
  } catch {
    return '';
  }
}

async function holdsToken(lab: Lab): Promise<true | string> {
  const { data } = await lab.api.get<{ data?: Record<string, string> }>(SECRET);
  return data?.['token'] !== undefined || 'the secret is empty';
}
