import assert from 'node:assert/strict';
import { simulatedKubeletRestart } from '../../../activities/kubelet-restart/simulated.ts';
import { observationOf } from '../../../activities/simulator/observe.ts';
import { nodeIn, type SimulatedNode } from '../../../activities/simulator/state.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import { planOf } from '../../../domain/run/plan.ts';
import { defaultPolicy } from '../../../domain/run/policy/policy.ts';
import type { Verdict } from '../../../domain/run/verdict.ts';
import type { KubeletRestartDecision } from '../../../domain/runbooks/kubelet-restart/decide.ts';
import type {
  InspectedKubelet,
  InspectedNode,
  KubeletsInspection,
} from '../../../domain/runbooks/kubelet-restart/observation.ts';
import type { KubeletRestartPlan } from '../../../domain/runbooks/kubelet-restart/parameters.ts';
import { kubeletRestart } from '../../../domain/runbooks/kubelet-restart/runbook.ts';
import { digestOf } from '../../../lib/digest.ts';
import { healthyCluster, type TestCluster } from '../../activities/simulator/state.ts';
import { observedAt } from '../observations.ts';

const ownScripts = [
  'examine-kubelet.sh',
  'keep-kubelet-traces.sh',
  'restart-runtime.sh',
  'restart-stalled-kubelet.sh',
].map((name, index) => [name, `a${index}`.repeat(32)]);

/** Three masters and two worker nodes, all healthy. */
export function clusterWithWorkers(name = 'lab'): TestCluster {
  const cluster = healthyCluster(name);
  const worker = nodeIn(cluster, 'master-0');
  cluster.workers = { 'worker-0': structuredClone(worker), 'worker-1': structuredClone(worker) };
  // Not in the shared list, because other runbooks' plan digests cover that entire list.
  cluster.scripts = { ...cluster.scripts, ...Object.fromEntries(ownScripts) };
  return cluster;
}

const clock = () => new Date(observedAt);

export interface RestartFixture {
  observation: Observation;
  closer: KubeletsInspection;
  decision: KubeletRestartDecision;
  /** The inspection result for this node. A healthy worker node has one only if it was named. */
  on: (node: string) => InspectedKubelet;
  node: (node: string) => InspectedNode;
}

/** Runs the KubeletRestart decision on a cluster with these faults, after one change to its input. */
export async function restartVerdict(
  broken: Record<string, Partial<SimulatedNode>>,
  change: (fixture: RestartFixture) => unknown = () => {},
  named?: string,
): Promise<Verdict> {
  const cluster = clusterWithWorkers();
  for (const [name, faults] of Object.entries(broken)) Object.assign(nodeIn(cluster, name), faults);
  const request = { cluster: 'lab', ...(named === undefined ? {} : { node: named }) };
  const details = await simulatedKubeletRestart(cluster, clock).examineKubelets(request);
  const observation = observationOf(cluster, clock());
  const decision: KubeletRestartDecision = {
    observation,
    closer: details,
    request: { ...request, requester: 'anna', origin: 'cli' },
    policy: defaultPolicy,
    runId: 'a1b2c3d4e5f6',
    scripts: cluster.scripts,
    now: observedAt,
  };
  const node = (name: string) => details.nodes.find((one) => one.name === name) ?? assert.fail(`no ${name}`);
  const on = (name: string) => {
    const { kubelet } = node(name);
    return kubelet.known ? kubelet.value : assert.fail(`${name} was not inspected`);
  };
  change({ observation, closer: details, decision, on, node });
  return decideRunbook(kubeletRestart, decision, digestOf);
}

export function restartPlanIn(verdict: Verdict): KubeletRestartPlan {
  assert.ok(verdict.kind === 'proceed', verdict.because);
  return planOf<KubeletRestartPlan>('KubeletRestart', verdict.plan);
}
