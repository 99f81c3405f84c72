import type { MasterObservation, Observation } from '../../domain/cluster/observation.ts';
import { unknown } from '../../domain/cluster/reading.ts';
import { objectionToRestart } from '../../domain/kubelet-auth-recovery/before-restart.ts';
import { lookAtApi, reachedBy, read } from '../cluster/api-look.ts';
import { readSigner } from '../cluster/observe-control-plane.ts';
import { readNodeStatus } from '../cluster/read-nodes.ts';
import { mapReading, readingOf } from '../cluster/readings.ts';
import { createBudget } from '../connections/api/budget.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import type { NodeLane } from '../connections/node/lane.ts';
import { lookAtHealth, lookAtNode } from './observe-kubelet.ts';
import type { NodeHealth, NodeLook } from './parse/kubelet.ts';

const limits = { apiCalls: 20, bytes: 8 * 1024 * 1024 };
/** Shorter than in a full observation. */
const NODE_TIMEOUT_MS = 10_000;

const notAsked = unknown('not checked immediately before a restart', 'pre-restart check');

/**
 * Reads only what could block a kubelet restart on `target`: the other masters' health, the CSR signer and the target's
 * files. Returns undefined if anything blocks the restart or is unreadable, because that needs a full observation.
 * Throws only if `signal` aborts.
 */
export async function lookBeforeRestart(
  cluster: ClusterConnection,
  lane: NodeLane,
  target: string,
  signal: AbortSignal,
): Promise<Observation | undefined> {
  const at = new Date().toISOString();
  const budget = createBudget(limits);
  const look = await lookAtApi(cluster, lane, budget, signal);
  const observeMaster = async (name: string): Promise<MasterObservation> => {
    const options = { signal, timeoutMs: NODE_TIMEOUT_MS };
    const answer: Promise<NodeHealth & Partial<NodeLook>> =
      name === target ? lookAtNode(lane, name, options) : lookAtHealth(lane, name, options);
    const [node, seen] = await Promise.all([
      read(look, `GET nodes/${name}`, (api) => readNodeStatus(api, name)),
      readingOf(answer, `ssh ${name}: observe-kubelet.sh`),
    ]);
    return {
      name,
      address: cluster.masters[name]?.address ?? '',
      node,
      mirrorPods: notAsked,
      operatorPods: notAsked,
      kubelet: name === target ? mapReading(seen, ({ kubelet }) => kubelet!) : notAsked,
      etcd: mapReading(seen, ({ etcd }) => etcd),
      apiServer: mapReading(seen, ({ apiServer }) => apiServer),
    };
  };
  try {
    const [signer, masters] = await Promise.all([
      readSigner(look),
      Promise.all(Object.keys(cluster.masters).map(observeMaster)),
    ]);
    signal.throwIfAborted();
    const seen: Observation = {
      cluster: cluster.name,
      at,
      api: await reachedBy(look),
      masters,
      signer,
      csrs: notAsked,
      bootstrapSecret: notAsked,
      powers: notAsked,
      platform: {
        operators: notAsked,
        clusterOperators: notAsked,
        metal3: notAsked,
        remediators: notAsked,
      },
      lentSettings: [],
      cost: budget.cost(),
    };
    return objectionToRestart(seen, target) === undefined ? seen : undefined;
  } finally {
    look.api?.close();
  }
}
