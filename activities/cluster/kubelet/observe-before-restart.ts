import type { MasterObservation, Observation } from '../../../domain/cluster/observation.ts';
import { unknown, valueOf } from '../../../domain/cluster/reading.ts';
import { onPlatform } from '../../../domain/platform/index.ts';
import { checkBeforeRestart } from '../../../domain/runbooks/kubelet-auth-recovery/before-restart.ts';
import { createBudget } from '../../connections/api/budget.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import type { NodeTransport } from '../../connections/node/transport.ts';
import { finalEndpoint, openApiSession, read } from '../control-plane/api-session.ts';
import { readSigner } from '../control-plane/observe-control-plane.ts';
import { readNodeStatus } from '../control-plane/read-nodes.ts';
import { mapReading, readingOf } from '../control-plane/readings.ts';
import { observeNode, observeNodeHealth } from './observe-kubelet.ts';
import type { NodeHealth, NodeObservation } from './parse/kubelet.ts';

const limits = { apiCalls: 20, bytes: 8 * 1024 * 1024 };
/** Shorter than in a full observation. */
const NODE_TIMEOUT_MS = 10_000;

const notChecked = unknown('not checked immediately before a restart', 'pre-restart check');

/**
 * Reads only what could block a kubelet restart on `target`: the other masters' health, the CSR signer and the target's
 * files. Returns undefined if anything blocks the restart or is unreadable, because that needs a full observation.
 * Throws only if `signal` aborts.
 */
export async function observeBeforeRestart(
  cluster: ClusterConnection,
  transport: NodeTransport,
  target: string,
  signal: AbortSignal,
): Promise<Observation | undefined> {
  const at = new Date().toISOString();
  const budget = createBudget(limits);
  const session = await openApiSession(cluster, transport, budget, signal);
  const observeMaster = async (name: string): Promise<MasterObservation> => {
    const options = { signal, timeoutMs: NODE_TIMEOUT_MS };
    const pending: Promise<NodeHealth & Partial<NodeObservation>> =
      name === target ? observeNode(transport, name, options) : observeNodeHealth(transport, name, options);
    const [node, observed] = await Promise.all([
      read(session, `GET nodes/${name}`, (api) => readNodeStatus(api, name)),
      readingOf(pending, `ssh ${name}: observe-kubelet.sh`),
    ]);
    const member = valueOf(observed)?.member;
    return {
      name,
      address: cluster.masters[name]?.address ?? '',
      node,
      mirrorPods: notChecked,
      operatorPods: notChecked,
      kubelet: name === target ? mapReading(observed, ({ kubelet }) => kubelet!) : notChecked,
      etcd: mapReading(observed, ({ etcd }) => etcd),
      apiServer: mapReading(observed, ({ apiServer }) => apiServer),
      ...(member && { member }),
    };
  };
  try {
    const [signer, masters] = await Promise.all([
      readSigner(session),
      Promise.all(Object.keys(cluster.masters).map(observeMaster)),
    ]);
    signal.throwIfAborted();
    const observed: Observation = {
      cluster: cluster.name,
      ...onPlatform(cluster),
      at,
      api: await finalEndpoint(session),
      masters,
      signer,
      csrs: notChecked,
      bootstrapSecret: notChecked,
      powers: notChecked,
      platform: {
        operators: notChecked,
        clusterOperators: notChecked,
        metal3: notChecked,
        remediators: notChecked,
      },
      lentSettings: [],
      cost: budget.cost(),
    };
    return checkBeforeRestart(observed, target) === undefined ? observed : undefined;
  } finally {
    session.api?.close();
  }
}
