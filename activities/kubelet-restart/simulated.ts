import { known, type Reading, unknown, valueOf } from '../../domain/cluster/reading.ts';
import type { RunRef } from '../../domain/run/activities.ts';
import type { PriorFaults } from '../../domain/run/prior-faults.ts';
import type { InspectedKubelet, InspectedNode } from '../../domain/runbooks/kubelet-restart/observation.ts';
import { failure } from '../common/failure.ts';
import { approvedNode, change, restartKubeletOn, unchanged } from '../simulator/kubelet/actions.ts';
import { observationOf, readyOf } from '../simulator/observe.ts';
import { nodeIn, type SimulatedCluster, type SimulatedNode } from '../simulator/state.ts';
import type { KubeletRestartActivities } from './activities.ts';

const runtime = 'crio';

export function simulatedKubeletRestart(
  cluster: SimulatedCluster,
  clock: () => Date,
): KubeletRestartActivities {
  const examine = (name: string) => examined(cluster, name, clock());
  return {
    examineKubelets: async ({ node }) => {
      const workers = Object.entries(cluster.workers ?? {});
      const notReady = workers.filter(([, worker]) => readyOf(worker) !== 'True').map(([name]) => name);
      const names = [...Object.keys(cluster.nodes), ...notReady];
      if (node === undefined) return { nodes: names.map(examine), notExamined: 0 };
      const isNode = cluster.nodes[node] !== undefined || cluster.workers?.[node] !== undefined;
      return { nodes: isNode ? [examine(node)] : [], notExamined: 0 };
    },

    keepKubeletTraces: async (input) => {
      const { node: name, runId } = input;
      const node = approvedNode(cluster, input);
      const directory = `/var/lib/kubelet-recovery/${runId}`;
      if (node.backups[runId])
        return { ...unchanged(`Diagnostics for ${name} were already saved.`), directory };
      node.backups[runId] = { ...node.bootstrap };
      return { ...change(cluster, `keep traces ${name}`, `Saved diagnostics for ${name}.`), directory };
    },

    restartRuntime: async (input) => {
      const { node: name } = input;
      const node = approvedNode(cluster, input);
      if (node.hangs !== 'runtime') return unchanged(`${runtime} on ${name} is responding again.`);
      delete node.hangs;
      return change(cluster, `restart runtime ${name}`, `Restarted ${runtime} on ${name}.`);
    },

    restartStalledKubelet: async (input) => {
      const { node: name } = input;
      const node = approvedNode(cluster, input);
      if (node.kubeletActive && node.hangs !== 'kubelet')
        return { ...unchanged(`The kubelet on ${name} is responding again.`), startedAt: node.startedAt };
      return restartKubeletOn(cluster, name, clock());
    },

    proveKubeletServes: async (input) => {
      const node = approvedNode(cluster, input);
      if (input.cannotReport && !node.hangs) return serves(node, input);
      if (readyOf(node) !== 'True') throw failure('NotYetHealthy', `Node ${input.node} is not Ready`);
      const master = observationOf(cluster, clock()).masters.find(({ name }) => name === input.node);
      if (master && !valueOf(master.etcd)?.healthy && !input.etcdWasUnhealthy)
        throw failure('NotYetHealthy', `the etcd member on ${input.node} is not healthy`);
      return serves(node, input);
    },
  };
}

/** No soak time, because the simulated kubelet cannot fail again. */
function serves(node: SimulatedNode, { node: name, runId, cannotReport }: RunRef & PriorFaults) {
  if (node.backups[runId]) node.concluded[runId] ??= 'healed';
  const postconditions = cannotReport
    ? [`nothing on ${name} is hung`]
    : [`the kubelet on ${name} responds`, `Node ${name} is Ready`];
  return { changed: false, sentence: `Verified: ${postconditions.join('; ')}.`, proofs: postconditions };
}

function examined(cluster: SimulatedCluster, name: string, now: Date): InspectedNode {
  const node = nodeIn(cluster, name);
  const isMaster = cluster.nodes[name] !== undefined;
  return { name, isMaster, cordoned: false, ready: readyOf(node), kubelet: kubeletOf(node, name, now) };
}

function kubeletOf(node: SimulatedNode, name: string, now: Date): Reading<InspectedKubelet> {
  const source = `ssh ${name}: examine-kubelet.sh`;
  if (!node.sshReachable) return unknown('connect: Connection refused', source, 'NodeUnreachable');
  const { kubeletActive: runs, hangs, certificate } = node;
  const unit = runs
    ? { activeState: 'active', subState: 'running' }
    : { activeState: 'inactive', subState: 'dead' };
  const seen: InspectedKubelet = {
    nodeTime: now.toISOString(),
    unit: {
      ...unit,
      loadState: 'loaded',
      result: 'success',
      restarts: 0,
      startedAt: node.startedAt,
      invocationId: `start-${node.starts}`,
    },
    healthz: healthzOf(node),
    runtime: { unit: runtime, state: hangs === 'runtime' ? 'silent' : 'answers' },
    ...(runs ? { process: { state: 'S', threads: 18, stuckIn: [] } } : {}),
    api: { accepted: 'yes' },
    ...(certificate === 'missing' ? { certificateFault: 'it is missing' } : {}),
    disk: { path: '/var/lib/kubelet', freeBytes: 20_000_000_000, writable: true },
    traces: [`kubelet journal: the last line is from ${node.startedAt}`],
  };
  return known(seen, source);
}

function healthzOf({ kubeletActive, hangs }: SimulatedNode): InspectedKubelet['healthz'] {
  if (!kubeletActive) return 'refused';
  return hangs === 'kubelet' ? 'silent' : 'answers';
}
