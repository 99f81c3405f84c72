import { ifDefined } from '../../domain/if-defined.ts';
import { certificateFault } from '../../domain/runbooks/kubelet-auth-recovery/postconditions.ts';
import type {
  Hangs,
  InspectedKubelet,
  InspectedNode,
  KubeletsInspection,
} from '../../domain/runbooks/kubelet-restart/observation.ts';
import { parseNode } from '../cluster/control-plane/parse/objects.ts';
import { readingOf } from '../cluster/control-plane/readings.ts';
import { parseBlocker } from '../cluster/kubelet/parse/blocker.ts';
import { parseClientCertificate, parseUnit } from '../cluster/kubelet/parse/kubelet.ts';
import { faultNames } from '../cluster/kubelet/parse/log.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import type { ClusterRegistry } from '../common/cluster-registry.ts';
import { failure, messageOf } from '../common/failure.ts';
import { redact, verbatim } from '../common/redact.ts';
import { withWorkers, workerAddress } from '../common/worker-access.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { count, linesOf, requireValue, time, type Values } from '../connections/node/script-values.ts';
import type { NodeObject } from '../connections/objects/objects.ts';
import { listNodes, orUndefined, readNode } from '../connections/objects/reads.ts';

export interface DetailedObservationInput {
  cluster: string;
  node?: string;
  /** KubeletRestart: the hangs that the run's previous observation found, by node. */
  hangs?: Record<string, string>;
}

/** An unresponsive kubelet is probed twice, ten seconds apart. */
const SCRIPT_TIMEOUT_MS = 45_000;
/** If more worker nodes than this are not Ready, the cause is not their kubelets. */
const MAX_WORKERS = 8;

const healthz = ['answers', 'refused', 'silent'] as const;
const runtimeStates = ['answers', 'silent', 'stopped'] as const;

/**
 * Inspects the given node, or else every master and the worker nodes that are not Ready. If the Nodes cannot be read,
 * the masters are still inspected, because a kubelet may be the reason. Throws only if the signal aborts.
 */
export async function examineKubelets(
  registry: ClusterRegistry,
  access: ClusterAccess,
  { node, hangs = {} }: DetailedObservationInput,
): Promise<KubeletsInspection> {
  const masters = Object.keys(access.cluster.masters);
  const nodes = await readingOf(readNodes(access, node), 'GET nodes');
  access.signal.throwIfAborted();
  const objects = new Map(
    (nodes.known ? nodes.value : []).map((object) => [object.metadata?.name ?? '', object]),
  );
  const workers = [...objects.keys()]
    .filter((name) => !masters.includes(name) && parseNode(objects.get(name)!).ready !== 'True')
    .toSorted();
  const targets = node === undefined ? [...masters, ...workers.slice(0, MAX_WORKERS)] : [node];
  const inspections = targets.map(async (name): Promise<InspectedNode> => {
    const object = objects.get(name);
    return {
      name,
      isMaster: masters.includes(name),
      cordoned: object?.spec?.unschedulable === true,
      ready: object ? parseNode(object).ready : 'Unknown',
      kubelet: await readingOf(
        examine(registry, access, { node: name, object, hangs }),
        `ssh ${name}: examine-kubelet.sh`,
      ),
    };
  });
  const examined = await Promise.all(inspections);
  access.signal.throwIfAborted();
  return {
    ...(!nodes.known && { nodesUnread: nodes }),
    nodes: examined,
    notExamined: node === undefined ? Math.max(workers.length - MAX_WORKERS, 0) : 0,
  };
}

/** Returns an empty list if the given node does not exist. */
function readNodes(access: ClusterAccess, node: string | undefined): Promise<NodeObject[]> {
  return withApi(access, async (api) => {
    if (node === undefined) return listNodes(api);
    const one = await orUndefined(readNode(api, node));
    return one ? [one] : [];
  });
}

async function examine(
  registry: ClusterRegistry,
  access: ClusterAccess,
  { node, object, hangs }: { node: string; object: NodeObject | undefined; hangs: Hangs },
): Promise<InspectedKubelet> {
  const { cluster } = access;
  let nodeAccess = access;
  if (!Object.hasOwn(cluster.masters, node)) {
    if (!object) throw failure('UnknownNode', `could not read Node ${node} in ${cluster.name}`);
    nodeAccess = withWorkers(registry, access, { [node]: { address: workerAddress(cluster, object) } });
  }
  const run = { node, runId: 'observe' };
  const args = Object.hasOwn(hangs, node) ? [hangs[node]!] : [];
  const { values } = await runScript(nodeAccess, run, 'examine-kubelet.sh', args, {
    timeoutMs: SCRIPT_TIMEOUT_MS,
  });
  try {
    return parseExamined(values, node);
  } catch (error) {
    throw failure('OutcomeUnknown', `${node}: ${messageOf(error)}`);
  }
}

/** Throws an Error that names the missing or inconclusive value; the entire observation is then discarded. */
export function parseExamined(values: Values, node: string): InspectedKubelet {
  const unit = requireValue(values, 'unit');
  const nodeTime = time(requireValue(values, 'nodeTime'), 'nodeTime');
  const fault = certificateFault(parseClientCertificate(values), node, nodeTime);
  const { hang = '' } = values;
  return {
    nodeTime,
    unit: { ...parseUnit(unit), loadState: verbatim(/^LoadState=(.*)$/m.exec(unit)?.[1] ?? '', 40) },
    healthz: oneOf(healthz, requireValue(values, 'healthz'), 'port 10248'),
    runtime: {
      unit: verbatim(requireValue(values, 'runtime.unit'), 40),
      state: oneOf(runtimeStates, requireValue(values, 'runtime.state'), 'the container runtime'),
    },
    ...(/^[\w:/,-]{1,200}$/.test(hang) && { hang }),
    ...parseProcess(values),
    api: parseApi(values),
    ...ifDefined({ certificateFault: fault }),
    disk: {
      path: verbatim(requireValue(values, 'disk.path')),
      freeBytes: count(requireValue(values, 'disk.free'), 'disk.free'),
      writable: requireValue(values, 'disk.writable') === 'yes',
    },
    ...parseBlocker(values),
    traces: linesOf(requireValue(values, 'traces'))
      .slice(0, 20)
      .map((line) => redact(line, 300)),
  };
}

function oneOf<T extends string>(allowed: readonly T[], value: string, what: string): T {
  const known = allowed.find((each) => each === value);
  if (known === undefined) throw new Error(`${what}: ${redact(value, 100)}`);
  return known;
}

function parseProcess(values: Values): Pick<InspectedKubelet, 'process'> {
  const [, state, threads] = /^State:(\w)\nThreads:(\d{1,6})$/.exec(values['process'] ?? '') ?? [];
  if (state === undefined) return {};
  const stuckIn = linesOf(requireValue(values, 'stuckIn')).slice(0, 10);
  return { process: { state, threads: Number(threads), stuckIn: stuckIn.map((line) => redact(line, 200)) } };
}

function parseApi(values: Values): InspectedKubelet['api'] {
  const accepted = requireValue(values, 'api.accepted');
  const detail = redact(values['api.detail'] ?? '', 200);
  if (accepted === 'yes' || accepted === 'rejected') return { accepted, ...(detail !== '' && { detail }) };
  const fault = faultNames.find((each) => each === values['api.fault']);
  return { accepted: 'unknown', ...(fault && { fault }), detail };
}
