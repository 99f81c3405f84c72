import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeScriptCall } from '../../../activities/connections/node/transport.ts';
import { openApi } from '../../../lab/cluster/api/client.ts';
import { CLIENT_SIGNER, CSRS, SERVING_SIGNER } from '../../../lab/cluster/api/signing-requests.ts';
import { issue, loadSigner, type Signer } from '../../../lab/cluster/certificates/issue.ts';
import type { Lab } from '../../../lab/lab.ts';
import { certificateRequest } from '../../activities/support/certificates.ts';
import { stubTransport } from '../../activities/support/stub-transport.ts';

interface HollowKubelet {
  startedAt: number;
  invocation: number;
  requests: { client?: string; serving?: string };
}

interface Csr {
  metadata: { name: string };
  status?: { certificate?: string };
}

/**
 * Kubelets without machines. Each submits CSRs to a real API server like a real kubelet: first with the bootstrap
 * credential, then as its node once it has a certificate. The transport returns what the node scripts would report.
 */
export async function hollowKubelets(lab: Lab) {
  const { pki, settings } = lab;
  const caBundle = pki.read('kube-apiserver-server-ca.crt');
  const read = (user: string) => ({ cert: pki.read(`${user}.crt`), key: pki.read(`${user}.key`) });
  const bootstrapper = openApi(settings, caBundle, read('node-bootstrapper'));
  const signer: Signer = await loadSigner(read('csr-signer'));
  const kubelets = new Map<string, HollowKubelet>();

  async function submitCsr(node: string, kind: 'client' | 'serving'): Promise<string> {
    const isServing = kind === 'serving';
    const identity = { commonName: `system:node:${node}`, organizations: ['system:nodes'] };
    const api = isServing
      ? openApi(settings, caBundle, await issue(signer, { ...identity, use: ['client'] }))
      : bootstrapper;
    const { metadata } = await api.send<Csr>('POST', CSRS, {
      apiVersion: 'certificates.k8s.io/v1',
      kind: 'CertificateSigningRequest',
      metadata: { generateName: 'csr-', labels: { 'lab.test/stale-requests': '' } },
      spec: {
        signerName: isServing ? SERVING_SIGNER : CLIENT_SIGNER,
        usages: ['digital signature', isServing ? 'server auth' : 'client auth'],
        request: await certificateRequest(
          `O=system:nodes, CN=system:node:${node}`,
          isServing ? node : undefined,
        ),
      },
    });
    return metadata.name;
  }

  const certificateFor = async (name: string | undefined) => {
    if (name === undefined) return '';
    const { status } = await lab.api.get<Csr>(`${CSRS}/${name}`);
    return Buffer.from(status?.certificate ?? '', 'base64').toString('utf8');
  };

  async function observe(kubelet: HollowKubelet, node: string) {
    const clientPem = await certificateFor(kubelet.requests.client);
    if (clientPem !== '') kubelet.requests.serving ??= await submitCsr(node, 'serving');
    const serves = (await certificateFor(kubelet.requests.serving)) !== '';
    const [day, clock = ''] = new Date(kubelet.startedAt).toISOString().split('T');
    return {
      nodeTime: new Date().toISOString(),
      unit: `ActiveState=active\nInvocationID=${kubelet.invocation}\nExecMainStartTimestamp=Sun ${day} ${clock.slice(0, 8)} UTC`,
      clientPem,
      clientSerial: clientPem === '' ? 'none' : kubelet.requests.client!,
      bootstrap: 'yes',
      serves: serves ? 'yes' : 'no',
      servingSerial: serves ? kubelet.requests.serving! : 'none',
    };
  }

  async function run({ node, script, args = [] }: NodeScriptCall): Promise<Record<string, string>> {
    const kubelet = kubelets.get(node);
    if (!kubelet) throw new Error(`unknown hollow kubelet ${node}`);
    if (script === 'restart-waiting-kubelet.sh') {
      await start(node, kubelet.invocation + 1);
      return { changed: 'yes' };
    }
    const [, kind = '', known, seconds] = args;
    const until = Date.now() + Number(seconds) * 1000;
    for (;;) {
      const seen = await observe(kubelet, node);
      const serial = kind === 'client' ? seen.clientSerial : seen.servingSerial;
      if (Date.now() >= until || (serial !== 'none' && serial !== known)) return seen;
      await sleep(250);
    }
  }

  /** `startedAt` defaults to now. */
  async function start(node: string, invocation = 1, startedAt = Date.now()): Promise<void> {
    kubelets.set(node, { startedAt, invocation, requests: { client: await submitCsr(node, 'client') } });
  }

  return {
    start,
    transport: stubTransport(run),
    restarts: () => [...kubelets.values()].filter(({ invocation }) => invocation > 1).length,
  };
}
