import { createHash, sign, X509Certificate } from 'node:crypto';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { tokenIn } from '../../../../activities/connections/api/own-token.ts';
import { issue, type KeyPair, makeSigner } from '../../../../lab/cluster/certificates/issue.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { freePorts } from '../../../../worker/local-server/ports.ts';
import { newPhone } from '../../../temporal/page/phone.ts';
import { startTestTemporal } from '../../../temporal/support/temporal.ts';
import { startTlsFront } from '../../../temporal/support/tls-front.ts';
import { launchChromium } from '../browser.ts';
import { credentialsOf, exposeToLab } from '../worker-pod.ts';
import { type Namespace, NODE, onNode, restrictedNamespace } from './namespace.ts';

export const PRACTICE = 'simulated-prod';

/** What exists before an installation: Temporal with and without mTLS, a namespace, Secrets and an inventory. */
export async function prepareSite(lab: Lab) {
  await using stack = new AsyncDisposableStack();
  const closing = <T extends { close(): void | Promise<void> }>(each: T) =>
    stack.adopt(each, () => each.close());
  const ca = await makeSigner('site');
  const server = (name: string) => issue(ca, { commonName: name, dnsNames: [name], use: ['server'] });
  const temporal = closing(await startTestTemporal());
  const mutualTls = { ...(await server('temporal.test')), ca: ca.cert, requestCert: true };
  const front = closing(await startTlsFront(temporal.server.address, mutualTls));
  const addresses = {
    plain: closing(await exposeToLab(lab, temporal.server.address)).address,
    mutualTls: closing(await exposeToLab(lab, front.address)).address,
  };
  const namespace = stack.use(await restrictedNamespace(lab));
  const page = await server('localhost');
  const credentials = credentialsOf(lab);
  const secrets = {
    'cpr-worker': { ...credentials, kubeconfig: await dueForRenewal(lab, credentials.kubeconfig) },
    'cpr-serve': tlsFiles(page),
    'cpr-temporal': {
      ...tlsFiles(await issue(ca, { commonName: 'cpr', use: ['client'] })),
      'ca.crt': ca.cert,
    },
  };
  for (const [name, stringData] of Object.entries(secrets))
    await namespace.create('Secret', name, { stringData });
  const [port = 0] = await freePorts(1);
  const inventory = await inventoryOf(lab, port);
  const owned = stack.move();
  return Object.assign(owned, {
    temporal,
    addresses,
    namespace,
    secrets,
    inventory,
    forwardPage: () => forwardPage(lab, namespace, port),
    newPhone: async () => newPhone(owned.use(await launchChromium([trustFlag(page)]))),
  });
}

const tlsFiles = ({ cert, key }: KeyPair) => ({ 'tls.crt': cert, 'tls.key': key });

function trustFlag({ cert }: KeyPair): string {
  const publicKey = new X509Certificate(cert).publicKey.export({ type: 'spki', format: 'der' });
  return `--ignore-certificate-errors-spki-list=${createHash('sha256').update(publicKey).digest('base64')}`;
}

/** With relative paths, as `cpr setup` writes them. The lab is listed for its token and its backups. */
async function inventoryOf(lab: Lab, port: number) {
  return {
    triggers: { listen: '0.0.0.0:8443', certificate: './tls.crt', key: './tls.key' },
    approvalPage: { url: `https://localhost:${port}` },
    reports: { directory: './reports' },
    defaults: { approvals: 'signed', approvers: { allowedSigners: './allowed_signers' } },
    clusters: {
      [PRACTICE]: { simulated: './practice.db' },
      lab: {
        platform: 'kubeadm',
        api: { kubeconfig: './kubeconfig' },
        ssh: { config: './ssh_config' },
        masters: { [NODE]: { address: lab.address(NODE) } },
        snapshots: {
          directory: './snapshots',
          recipient: await identityToRecipient(await generateIdentity()),
        },
      },
    },
  };
}

/** Reissues the token with half of its life gone, which the API server cannot do. */
async function dueForRenewal(lab: Lab, kubeconfig: string): Promise<string> {
  const jwt = tokenIn(Buffer.from(kubeconfig))?.jwt ?? '';
  const [header, body = ''] = jwt.split('.');
  const now = Math.floor(Date.now() / 1000);
  const claims: object = JSON.parse(Buffer.from(body, 'base64url').toString());
  const aged = JSON.stringify({ ...claims, iat: now - 15 * 86_400, exp: now + 15 * 86_400 });
  const unsigned = `${header}.${Buffer.from(aged).toString('base64url')}`;
  const signature = sign(
    'sha256',
    Buffer.from(unsigned),
    await onNode(lab, 'cat /etc/kubernetes/pki/sa.key'),
  );
  return kubeconfig.replace(jwt, `${unsigned}.${signature.toString('base64url')}`);
}

/** The lab has no kube-proxy, so the browser reaches the Service through `kubectl port-forward`. */
async function forwardPage(lab: Lab, namespace: Namespace, port: number) {
  await namespace.pod('serve');
  const stop = new AbortController();
  const listening = Promise.withResolvers<string>();
  const args = ['-n', namespace.name, 'port-forward', 'service/cpr-serve', `${port}:https`];
  const ended = lab.kubectl(args, { signal: stop.signal, onLine: listening.resolve }).catch(listening.reject);
  await listening.promise;
  return {
    url: `https://localhost:${port}`,
    async [Symbol.asyncDispose]() {
      stop.abort();
      await ended;
    },
  };
}
