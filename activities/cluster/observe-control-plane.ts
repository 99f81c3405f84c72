import type { LentSetting, MasterObservation, Observation } from '../../domain/cluster/observation.ts';
import type { OwnToken } from '../../domain/cluster/own-token.ts';
import type { PlatformView } from '../../domain/cluster/platform-view.ts';
import { known, type Reading, valueOf } from '../../domain/cluster/reading.ts';
import { isLeaseTarget, leaseTargets, openTargets } from '../../domain/lease/lease.ts';
import { readLeaseIn } from '../../domain/lease/rules.ts';
import { type Budget, createBudget } from '../connections/api/budget.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { readOwnToken } from '../connections/api/own-token.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import type { NodeLane } from '../connections/node/lane.ts';
import * as reads from '../connections/objects/reads.ts';
import { failure } from '../failure.ts';
import { lookAtNode } from '../kubelet/observe-kubelet.ts';
import type { NodeLook } from '../kubelet/parse/kubelet.ts';
import { readPlatform } from '../platform/observe-platform.ts';
import { readUnreached } from '../platform/read-unreached.ts';
import { type ApiLook, lookAtApi, reachedBy, read, readingOnce, readUnlessBrief } from './api-look.ts';
import { isWell } from './is-well.ts';
import { newestSnapshot } from './newest-snapshot.ts';
import { parseBootstrapSecret, parseMirrorPods, parseOperatorPods, parseSigner } from './parse-objects.ts';
import { type NodesSeen, readNodes } from './read-nodes.ts';
import { readPowers } from './read-powers.ts';
import { readRequests } from './read-requests.ts';
import { mapReading, readingOf } from './readings.ts';

/**
 * The budget for one observation. On three healthy masters a brief observation takes 15 calls and less than 200 KiB;
 * the remainder is for reading abnormal objects individually.
 */
const limits = {
  brief: { apiCalls: 30, bytes: 512 * 1024, milliseconds: 10_000 },
  whole: { apiCalls: 100, bytes: 16 * 1024 * 1024, milliseconds: 20_000 },
};
/** Allows for a busy master. An unreachable one is detected sooner, because the script never starts. */
const NODE_TIMEOUT_MS = 25_000;

/** State of an observation in progress. */
interface Looking {
  cluster: ClusterConnection;
  at: string;
  budget: Budget;
  api: ApiLook;
  /** Shared by a brief observation and the full one that follows, because the script is the main load on a master. */
  nodes: Map<string, Promise<Reading<NodeLook>>>;
  ownToken: OwnToken | undefined;
}

/**
 * Anything unreadable is returned as unknown, with the reason. Throws only if `signal` aborts. `briefIfWell`: start
 * with a brief observation, and read the rest only if it finds a problem.
 */
export async function observeControlPlane(
  cluster: ClusterConnection,
  lane: NodeLane,
  signal: AbortSignal,
  { briefIfWell = false } = {},
): Promise<Observation> {
  const at = new Date().toISOString();
  const budget = createBudget(briefIfWell ? limits.brief : limits.whole);
  const { api, endpoint } = await lookAtApi(cluster, lane, budget, signal);
  const ownToken = await readOwnToken(cluster.api);
  const fromMemory = briefIfWell;
  const once = () => ({ api: api && readingOnce(api, { fromMemory }), endpoint, fromMemory });
  let look: ApiLook = once();
  // These promises never reject, so they can be awaited later.
  const nodes = new Map(
    Object.keys(cluster.masters).map((name) => {
      const seen = lookAtNode(lane, name, { signal, timeoutMs: NODE_TIMEOUT_MS });
      return [name, readingOf(seen, `ssh ${name}: observe-kubelet.sh`)] as const;
    }),
  );
  try {
    if (briefIfWell) {
      const brief = await observe({ cluster, at, budget, nodes, ownToken, api: { ...look, isBrief: true } });
      signal.throwIfAborted();
      if (isWell(brief)) return brief;
      // Retry the reads that the budget cut off.
      if (brief.cost.cutShort !== undefined) look = once();
      budget.allow(limits.whole);
    }
    const whole = await observe({ cluster, at, budget, nodes, ownToken, api: look });
    signal.throwIfAborted();
    return whole;
  } finally {
    api?.close();
  }
}

async function observe(looking: Looking): Promise<Observation> {
  const { cluster, at, budget, api: look } = looking;
  const names = Object.keys(cluster.masters);
  const nodes = readNodes(look, names);
  const seen = Promise.all(names.map((name) => observeMaster(looking, name, nodes)));
  const operators = readPlatform(look, names);
  const [masters, signer, requests, bootstrapSecret, powers, platform, lentSettings, workers, unreached] =
    await Promise.all([
      seen,
      readSigner(look),
      readRequests(look, names),
      readUnlessBrief(look, 'GET secrets/node-bootstrapper-token', readSecret),
      readUnlessBrief(look, 'POST selfsubjectreviews, selfsubjectaccessreviews', readPowers),
      operators,
      readLentSettings(look),
      nodes.workers,
      readUnreachedIfAiling(look, operators, seen),
    ]);
  return {
    cluster: cluster.name,
    at,
    api: await reachedBy(look),
    masters,
    signer,
    ...requests,
    bootstrapSecret,
    powers,
    platform: { ...platform, ...(unreached && { unreached }) },
    lentSettings,
    workers,
    newestSnapshot: await newestSnapshot(cluster, await Promise.all(looking.nodes.values())),
    ...(looking.ownToken && { ownToken: looking.ownToken }),
    cost: budget.cost(),
  };
}

/** Only if the etcd operator or a member is unhealthy. The operator is checked first, in case a master hangs. */
async function readUnreachedIfAiling(
  look: ApiLook,
  platform: Promise<PlatformView>,
  masters: Promise<MasterObservation[]>,
): Promise<PlatformView['unreached']> {
  const operators = valueOf((await platform).clusterOperators) ?? 'none';
  if (look.isBrief || operators === 'none') return undefined;
  const isBad = operators.some(
    ({ name, available, degraded }) => name === 'etcd' && (degraded || !available),
  );
  if (!isBad && (await masters).every(({ etcd }) => valueOf(etcd)?.healthy)) return undefined;
  return read(look, 'etcd operator log', readUnreached);
}

async function observeMaster(
  { cluster, api: look, nodes: looks }: Looking,
  name: string,
  nodes: NodesSeen,
): Promise<MasterObservation> {
  const [node, mirrorPods, operatorPods, seen] = await Promise.all([
    nodes.statusOf(name),
    read(look, `GET pods on ${name}`, async (api) => parseMirrorPods(await reads.listMirrorPods(api, name))),
    readUnlessBrief(look, `GET guard and installer pods on ${name}`, async (api) =>
      parseOperatorPods(await reads.listOperatorPods(api), name),
    ),
    looks.get(name)!,
  ]);
  const ofNode = <T>(pick: (own: NodeLook) => T, what: string): Reading<T> => ({
    ...mapReading(seen, pick),
    source: `ssh ${name}: ${what}`,
  });
  const member = valueOf(seen)?.member;
  return {
    name,
    address: cluster.masters[name]?.address ?? '',
    node,
    mirrorPods,
    operatorPods,
    kubelet: ofNode((own) => own.kubelet, 'observe-kubelet.sh'),
    etcd: ofNode((own) => own.etcd, 'etcd health'),
    apiServer: valueOf(node)?.isArbiter
      ? known({ healthy: true, detail: 'arbiters have no API server' }, node.source)
      : ofNode((own) => own.apiServer, 'API server /readyz'),
    ...(member ? { member } : {}),
  };
}

export function readSigner(look: ApiLook): Promise<Observation['signer']> {
  return read(look, 'GET leases/kube-system/kube-controller-manager', async (api) => {
    const lease = await reads.readLease(api, 'kube-system', 'kube-controller-manager');
    if (!lease) throw failure('ApiUnreachable', 'Lease kube-system/kube-controller-manager not found');
    return parseSigner(lease, Date.now() + api.clockOffsetMs());
  });
}

/** An object that is missing, or that cpr may not read, cannot carry one of cpr's temporary overrides. */
async function readLentSettings(look: ApiLook): Promise<LentSetting[]> {
  // An override that no release sets anymore is harmless if it is still in place.
  const targets = Object.keys(look.isBrief ? openTargets : leaseTargets).filter(isLeaseTarget);
  const settings = await Promise.all(
    targets.map(async (target) => {
      const { object } = leaseTargets[target];
      const lease = await read(look, `GET ${object}`, async (api) =>
        readLeaseIn(await reads.readLeaseObject(api, object), target),
      );
      return { target, lease };
    }),
  );
  const notOurs = ['ApiForbidden', 'PreconditionFailed'];
  return settings.filter(({ lease }) => lease.known || !notOurs.includes(lease.cause ?? ''));
}

async function readSecret(api: Kubernetes) {
  const secret = await reads.readBootstrapSecret(api);
  if (!secret) throw new Error('secret not found');
  return parseBootstrapSecret(secret);
}
