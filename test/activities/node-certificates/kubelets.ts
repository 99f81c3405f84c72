import type { TestContext } from 'node:test';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { failure } from '../../../activities/common/failure.ts';
import type { NodeScriptCall } from '../../../activities/connections/node/transport.ts';
import type { CsrObject } from '../../../activities/connections/objects/objects.ts';
import { createNodeCertificateActivities } from '../../../activities/node-certificates/activities.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { bootstrapRequester } from '../../../domain/cluster/kubelet/names.ts';
import { certificate, certificateRequest } from '../support/certificates.ts';
import type { FakeCall, FakeResponse } from '../support/fakes/api.ts';
import { type FakeCluster, fakeCluster } from '../support/fakes/cluster.ts';
import { healthyOutput, stubTransport } from '../support/stub-transport.ts';

/** A kubelet that is waiting for certificates, as the node scripts see it. */
export interface FakeKubelet {
  startedAt: number;
  invocation: number;
  /** The CSR that the kubelet is waiting for, and the only one whose key it has. */
  client: string;
  serving?: string;
  restarts: number;
  isGone?: true;
  activeState?: string;
  /** The kubelet cannot reach the API server, even with a certificate. */
  isCutOff?: true;
  cannotAsk?: true;
  /** A competing CSR appears whenever the kubelet creates one. */
  hasRival?: true;
  etcd?: 'unhealthy';
}

export interface WaitingCluster {
  cluster: FakeCluster;
  kubelets: Record<string, FakeKubelet>;
  activities: ReturnType<typeof createNodeCertificateActivities>;
  /** Names of the approved CSRs, in order. */
  approved: string[];
  file(node: string, name: string, change?: Partial<CsrOptions>): Promise<void>;
  /** Runs `work` in an activity context. */
  run<T>(work: (activities: WaitingCluster['activities']) => Promise<T>): Promise<T>;
  approve(nodes: string[], attempt?: number): ReturnType<WaitingCluster['activities']['approveNodes']>;
}

interface CsrOptions {
  kind: 'client' | 'serving';
  agoMs: number;
  subject: string;
  username: string;
  dnsName: string;
}

const minute = 60_000;
const pem = new Map<string, Promise<string>>();
const certificateOf = (node: string) => {
  const made = pem.get(node) ?? certificate(`O=system:nodes, CN=system:node:${node}`).then((one) => one.pem);
  pem.set(node, made);
  return made;
};

/** Kubernetes and systemd timestamps have whole seconds. */
const toSecond = (ms: number) => new Date(ms).toISOString().replace(/\.\d+/, '');
const systemd = (ms: number) => `Sun ${toSecond(ms).replace('T', ' ').replace('Z', '')} UTC`;

/** Nodes that were powered off for weeks and have been up for ten minutes. Each kubelet has created one CSR. */
export async function waitingCluster(
  t: TestContext,
  names: string[],
  { more = [] }: { more?: string[] } = {},
): Promise<WaitingCluster> {
  const cluster = await fakeCluster(t);
  const masters = ['master-0', 'master-1', 'master-2'];
  cluster.connection.masters = Object.fromEntries(masters.map((name) => [name, { address: '10.0.0.10' }]));
  const kubelets: Record<string, FakeKubelet> = {};
  const nodes = [...new Set([...masters, ...names, ...more])];
  const isApproved = (name: string | undefined) =>
    cluster.csrs.some(
      ({ metadata, status }) =>
        metadata?.name === name &&
        status?.conditions?.[0]?.type === 'Approved' &&
        status.certificate !== undefined,
    );
  const isReady = (name: string) => isApproved(kubelets[name]?.client) && !kubelets[name]?.isCutOff;
  cluster.interfere = (call) => nodeResponse(call, nodes, isReady);
  const file: WaitingCluster['file'] = async (node, name, change = {}) => {
    cluster.csrs.push(await csrOf(node, name, change));
  };
  for (const name of names) {
    kubelets[name] = { startedAt: Date.now() - 10 * minute, invocation: 1, client: `${name}-1`, restarts: 0 };
    await file(name, `${name}-1`, { agoMs: 9 * minute });
  }

  const restart = async (node: string, kubelet: FakeKubelet) => {
    kubelet.restarts += 1;
    kubelet.invocation += 1;
    kubelet.startedAt = Date.now();
    kubelet.client = `${node}-${kubelet.invocation}`;
    await file(node, kubelet.client, { agoMs: 0 });
    if (kubelet.hasRival) await file(node, `${kubelet.client}-rival`, { agoMs: 0 });
    return { changed: 'yes' };
  };

  /** The kubelet requests a serving certificate as soon as it is authenticated. */
  const observe = async (node: string, kubelet: FakeKubelet) => {
    const hasClient = isApproved(kubelet.client);
    if (hasClient && kubelet.serving === undefined) {
      kubelet.serving = `${node}-serving`;
      await file(node, kubelet.serving, { kind: 'serving', agoMs: 0 });
    }
    return {
      nodeTime: new Date().toISOString(),
      unit: `ActiveState=${kubelet.activeState ?? 'active'}\nInvocationID=${kubelet.invocation}\nExecMainStartTimestamp=${systemd(kubelet.startedAt)}`,
      ...(hasClient
        ? { clientPem: await certificateOf(node), clientSerial: kubelet.client }
        : { clientPem: '', clientSerial: 'none', bootstrap: kubelet.cannotAsk ? 'rejected' : 'yes' }),
      ...(isApproved(kubelet.serving)
        ? { serves: 'yes', servingSerial: 'serial=1' }
        : { serves: 'no', servingSerial: 'none' }),
    };
  };

  async function answer({ node, script }: NodeScriptCall): Promise<Record<string, string>> {
    const kubelet = kubelets[node];
    if (script === 'observe-kubelet.sh')
      return healthyOutput(kubelet?.etcd === 'unhealthy' ? { 'health.etcd.code': '503' } : {});
    if (!kubelet || kubelet.isGone)
      throw failure('NodeUnreachable', `${node} is unreachable via ssh: timed out`);
    return script === 'restart-waiting-kubelet.sh' ? restart(node, kubelet) : observe(node, kubelet);
  }

  const activities = createNodeCertificateActivities({
    inventory: () => cluster.connection,
    transportOf: () => stubTransport(answer),
  });
  const inActivity = new MockActivityEnvironment({}, { logger: new DefaultLogger('ERROR') });
  const run: WaitingCluster['run'] = (work) => inActivity.run(() => work(activities));
  return {
    cluster,
    kubelets,
    activities,
    get approved() {
      const puts = cluster.api.calls.filter(({ method }) => method === 'PUT');
      return [...new Set(puts.map(({ path }) => path.split('/').at(-2) ?? ''))];
    },
    file,
    run,
    approve: (wanted, attempt = 1) =>
      run((all) =>
        all.approveNodes({
          cluster: 'fake',
          runId: 'run-1',
          scripts: scriptHashes(),
          nodes: wanted,
          atOnce: 5,
          attempt,
        }),
      ),
  };
}

function nodeResponse(
  { path, body }: FakeCall,
  names: string[],
  isReady: (name: string) => boolean,
): FakeResponse | undefined {
  if (path.endsWith('/selfsubjectaccessreviews')) {
    const { spec } = body as { spec: { resourceAttributes: { name?: string } } };
    return {
      body: { status: { allowed: spec.resourceAttributes.name !== 'kubernetes.io/kubelet-serving' } },
    };
  }
  if (path.endsWith('/leases')) {
    const spec = { renewTime: new Date().toISOString() };
    return { body: { items: names.map((name) => ({ metadata: { name }, spec })) } };
  }
  if (!path.startsWith('/api/v1/nodes')) return undefined;
  const all = names.map((name, index) => nodeObject(name, index, isReady(name)));
  if (path === '/api/v1/nodes') return { body: { items: all } };
  const found = all.find(({ metadata }) => path.endsWith(`/${metadata.name}`));
  return found ? { body: found } : undefined;
}

function nodeObject(name: string, index: number, isReady: boolean) {
  return {
    metadata: { name, labels: name.startsWith('master') ? { 'node-role.kubernetes.io/master': '' } : {} },
    status: {
      conditions: [{ type: 'Ready', status: isReady ? 'True' : 'Unknown' }],
      addresses: [
        { type: 'Hostname', address: name },
        { type: 'InternalIP', address: `10.0.1.${index + 1}` },
      ],
    },
  };
}

async function csrOf(node: string, name: string, change: Partial<CsrOptions>): Promise<CsrObject> {
  const { kind = 'client', agoMs = minute, subject = `O=system:nodes, CN=system:node:${node}` } = change;
  const isServing = kind === 'serving';
  const username = change.username ?? (isServing ? `system:node:${node}` : bootstrapRequester);
  const dnsName = change.dnsName ?? (isServing ? node : undefined);
  return {
    metadata: {
      name,
      uid: `uid-${name}`,
      resourceVersion: '1',
      creationTimestamp: toSecond(Date.now() - agoMs),
    },
    spec: {
      request: await certificateRequest(subject, dnsName),
      signerName: isServing ? 'kubernetes.io/kubelet-serving' : 'kubernetes.io/kube-apiserver-client-kubelet',
      username,
      groups: isServing ? ['system:nodes', 'system:authenticated'] : ['system:serviceaccounts'],
      usages: ['digital signature', isServing ? 'server auth' : 'client auth'],
    },
    status: {},
  };
}
