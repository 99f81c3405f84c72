import { endedByTimeout } from '../../../domain/cluster/cost.ts';
import { nodeCommonName } from '../../../domain/cluster/kubelet/names.ts';
import type { MasterObservation, Observation } from '../../../domain/cluster/observation.ts';
import type { OwnToken } from '../../../domain/cluster/own-token.ts';
import type { PlatformView } from '../../../domain/cluster/platform-view.ts';
import { known, notOnPlatform, valueOf } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { hasRestartedAgain } from '../../../domain/diagnosis/programs.ts';
import { onPlatform, platformOf } from '../../../domain/platform/index.ts';
import { failure } from '../../common/failure.ts';
import { type Budget, createBudget } from '../../connections/api/budget.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import { readOwnToken } from '../../connections/api/own-token.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import type { NodeTransport } from '../../connections/node/transport.ts';
import * as reads from '../../connections/objects/reads.ts';
import { compareMasters } from '../host/reference/compare-masters.ts';
import { readPlatform, readUnreached } from '../platform/observe-platform.ts';
import { accessOn } from '../platform/platforms.ts';
import { readDetection, readInstallation } from '../platform/read-installation.ts';
import {
  type ApiSession,
  createDeadline,
  finalEndpoint,
  openApiSession,
  read,
  readUnlessBrief,
  withReadCache,
  withResponseLimit,
} from './api-session.ts';
import { newestSnapshot } from './newest-snapshot.ts';
import { type NodeScripts, observeMaster, startScripts, withOwnMember } from './observe-master.ts';
import { parseBootstrapSecret, parseCsrs, parsePendingCsrs, parseSigner } from './parse/objects.ts';
import { readFunctions } from './read-functions.ts';
import { readNodes } from './read-nodes.ts';
import { readPermissions } from './read-permissions.ts';
import { mapReading } from './readings.ts';

/**
 * The budget for one observation. On three healthy masters a brief observation takes 21 calls and less than 200 KiB;
 * the remainder is for reading abnormal objects individually.
 */
const limits = {
  brief: { apiCalls: 40, bytes: 512 * 1024, milliseconds: 10_000 },
  whole: { apiCalls: 100, bytes: 16 * 1024 * 1024, milliseconds: 20_000 },
};

/** State of an observation in progress. */
interface ObservationContext {
  cluster: ClusterConnection;
  at: string;
  budget: Budget;
  api: ApiSession;
  /** Shared by a brief observation and the full one that follows, because the scripts are the main load on a master. */
  nodes: Map<string, NodeScripts>;
  ownToken: OwnToken | undefined;
  withFunctions: boolean;
}

/**
 * Limits the pending CSRs in an observation, which is stored in full. A cluster that was powered off for weeks has
 * thousands.
 */
const MAX_PENDING = 200;

export interface ObserveOptions {
  /** Observe for a diagnosis, which starts with a brief observation and reads the rest only if it finds a problem. */
  briefIfWell?: boolean;
  /** Also read each master's host and programs, as a diagnosis does. */
  withHosts?: boolean;
  /** Also run the functional checks, as a diagnosis does. */
  withFunctions?: boolean;
  /** Also compare a failing master with its references, as a diagnosis does. */
  withDifferences?: boolean;
  /** Also read the backups, and whether the etcd members reach each other. */
  withDetails?: boolean;
  /** Update the last known good configuration, if the inventory enables it. Only for scheduled health checks. */
  mayRecord?: true;
  /** The masters on which the caller has already confirmed a hang. */
  hung?: string[];
  /** Anything that is not read by then is unknown. */
  withinMs?: number;
}

/** Anything unreadable is returned as unknown, with the reason. Throws only if `signal` aborts. */
export async function observeControlPlane(
  cluster: ClusterConnection,
  transport: NodeTransport,
  signal: AbortSignal,
  options: ObserveOptions = {},
): Promise<Observation> {
  const { briefIfWell, withHosts, withFunctions, withDifferences, mayRecord, withinMs } =
    withDefaults(options);
  const at = new Date().toISOString();
  const budget = createBudget(briefIfWell ? limits.brief : limits.whole);
  using deadline = createDeadline(signal, withinMs);
  // A diagnosis must not report an earlier failure of the endpoint as current.
  const opened = await openApiSession(cluster, transport, budget, deadline.signal, {
    retryEndpoint: briefIfWell,
  });
  const api = opened.api && briefIfWell ? withResponseLimit(opened.api) : opened.api;
  const ownToken = await readOwnToken(cluster.api);
  const fromMemory = briefIfWell;
  const newSession = () => ({ ...opened, api: api && withReadCache(api, { fromMemory }), fromMemory });
  let session: ApiSession = newSession();
  const nodes = startScripts(transport, cluster, deadline.signal, {
    withHosts,
    mayRecord,
    hung: options.hung,
  });
  const context = { cluster, at, budget, nodes, ownToken, withFunctions };
  const finish = (observation: Observation) => {
    signal.throwIfAborted();
    return deadline.signal.aborted
      ? { ...observation, cost: { ...observation.cost, ...endedByTimeout } }
      : observation;
  };
  try {
    if (briefIfWell) {
      const brief = await observe({ ...context, api: { ...session, isBrief: true } });
      if (deadline.signal.aborted || isHealthy(brief)) return finish(brief);
      // Retry the reads that the budget cut off.
      if (brief.cost.cutShort !== undefined) session = newSession();
      budget.allow(limits.whole);
    }
    const whole = await observe({ ...context, api: session });
    return finish(withDifferences ? await compareMasters(whole, transport, deadline.signal) : whole);
  } finally {
    api?.close();
  }
}

function withDefaults({ briefIfWell = false, ...options }: ObserveOptions) {
  return {
    briefIfWell,
    withHosts: briefIfWell,
    withFunctions: briefIfWell,
    withDifferences: briefIfWell,
    ...options,
  };
}

async function observe(context: ObservationContext): Promise<Observation> {
  const { cluster, at, budget, api: session } = context;
  const names = Object.keys(cluster.masters);
  const nodes = readNodes(session, names);
  const observed = Promise.all(
    names.map((name) =>
      observeMaster(
        session,
        { name, address: cluster.masters[name]!.address },
        nodes,
        context.nodes.get(name)!,
      ),
    ),
  );
  const { credentials, layout } = platformOf(cluster);
  const operators = readPlatform(session, names, cluster);
  const [
    masters,
    signer,
    requests,
    bootstrapSecret,
    permissions,
    platform,
    lentSettings,
    workers,
    unreached,
    functions,
  ] = await Promise.all([
    observed,
    readSigner(session),
    readCsrs(session, names),
    credentials.keepsBootstrapKubeconfig
      ? readUnlessBrief(session, 'GET secrets/node-bootstrapper-token', readSecret)
      : notOnPlatform,
    readUnlessBrief(session, 'POST selfsubjectreviews, selfsubjectaccessreviews', readPermissions),
    operators,
    accessOn(cluster).readOverrides(session),
    nodes.workers,
    readUnreachedIfUnhealthy(session, operators, observed),
    context.withFunctions ? readFunctions(session, layout) : undefined,
  ]);
  const inspected = await Promise.all(
    [...context.nodes].map(async ([name, { kubelet }]) => ({
      name,
      node: mapReading(await kubelet, ({ installation }) => installation),
    })),
  );
  const found = await readInstallation(context, inspected, async () =>
    valueOf(await read(session, 'GET nodes, pods', readDetection)),
  );
  return {
    cluster: cluster.name,
    ...onPlatform(cluster),
    ...found,
    at,
    api: await finalEndpoint(session),
    masters: found.installation?.externalEtcd ? masters : masters.map(withOwnMember),
    signer,
    ...requests,
    bootstrapSecret,
    powers: permissions,
    platform: { ...platform, ...(unreached && { unreached }) },
    lentSettings,
    workers,
    newestSnapshot: await newestSnapshot(
      cluster,
      await Promise.all([...context.nodes.values()].map(({ kubelet }) => kubelet)),
    ),
    ...(context.ownToken && { ownToken: context.ownToken }),
    ...(functions && { functions }),
    cost: budget.cost(),
  };
}

/**
 * Reads the addresses that the etcd operator cannot reach, but only if the operator or a member is unhealthy. The
 * operator is checked first, because the observation of a master may hang.
 */
async function readUnreachedIfUnhealthy(
  session: ApiSession,
  platform: Promise<PlatformView>,
  masters: Promise<MasterObservation[]>,
): Promise<PlatformView['unreached']> {
  const operators = valueOf((await platform).clusterOperators) ?? 'none';
  if (session.isBrief || operators === 'none') return undefined;
  const isOperatorUnhealthy = operators.some(
    ({ name, available, degraded }) => name === 'etcd' && (degraded || !available),
  );
  if (!isOperatorUnhealthy && (await masters).every(({ etcd }) => valueOf(etcd)?.healthy)) return undefined;
  return read(session, 'etcd operator log', readUnreached);
}

export function readSigner(session: ApiSession): Promise<Observation['signer']> {
  return read(session, 'GET leases/kube-system/kube-controller-manager', async (api) => {
    const lease = await reads.readLease(api, 'kube-system', 'kube-controller-manager');
    if (!lease) throw failure('ApiUnreachable', 'Lease kube-system/kube-controller-manager not found');
    return parseSigner(lease, Date.now() + api.clockOffsetMs());
  });
}

async function readSecret(api: Kubernetes) {
  const secret = await reads.readBootstrapSecret(api);
  if (!secret) throw new Error('secret not found');
  return parseBootstrapSecret(secret);
}

/**
 * Whether a brief observation is sufficient, judged by the diagnosis rules. Changes made by an open run count as
 * findings here, because only Temporal has a record of the run, and so trigger a full observation. A full observation
 * would add nothing about cpr's own token.
 */
function isHealthy(observation: Observation): boolean {
  if (observation.cost.cutShort !== undefined) return false;
  const containers = observation.masters.flatMap(({ programs }) => valueOf(programs)?.containers ?? []);
  // Only a full observation reads the events, which show whether the kubelet keeps stopping a container.
  if (containers.some(hasRestartedAgain)) return false;
  const nothingOpen = known({ runs: [], leaseWatched: false }, 'not checked');
  return diagnose(observation, nothingOpen).every(
    ({ severity, code }) => severity === 'info' || code === 'OwnTokenEnding',
  );
}

type CsrReadings = Pick<Observation, 'csrs' | 'otherCsrs' | 'waitingRequests' | 'otherWaiting'>;

/** Reads the masters' CSRs in any state, because a plan needs them, and the pending CSRs of all nodes. */
async function readCsrs(session: ApiSession, masters: string[]): Promise<CsrReadings> {
  const source = 'GET certificatesigningrequests';
  const [all, pending] = await Promise.all([
    readUnlessBrief(session, source, async (api) => parseCsrs(await reads.listClientCsrs(api))),
    read(session, source, async (api) => parsePendingCsrs(await reads.listCsrsAsTable(api))),
  ]);
  const more = (valueOf(pending)?.length ?? 0) - MAX_PENDING;
  const readings: CsrReadings = {
    csrs: all,
    waitingRequests: mapReading(pending, (list) => list.slice(0, MAX_PENDING)),
    ...(more > 0 ? { otherWaiting: more } : {}),
  };
  if (!all.known) return readings;
  const names = masters.map(nodeCommonName);
  const own = all.value.filter(({ commonName }) => names.includes(commonName));
  return { ...readings, csrs: { ...all, value: own }, otherCsrs: all.value.length - own.length };
}
