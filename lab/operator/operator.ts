import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { messageOf } from '../../domain/text.ts';
import { sleepUnlessAborted, succeeds } from '../../lib/wait.ts';
import { type Api, ApiError, create, openApi } from '../cluster/api/client.ts';
import { type ClusterPki, pairOf, SERVER_CA } from '../cluster/certificates/cluster-pki.ts';
import type { ControlPlaneImages } from '../cluster/static-pods/pod.ts';
import { type Lab, type LabState, stateFile } from '../handle.ts';
import { type Delays, readDelays } from '../platform/delays.ts';
import { repeat } from '../platform/loops.ts';
import { createDebouncer, type Operator, type Sync } from './context.ts';
import { syncCertificates } from './controllers/certificates.ts';
import { syncGuards } from './controllers/guard.ts';
import { syncInstaller } from './controllers/installer.ts';
import { memberController, removalController } from './controllers/membership.ts';
import { syncPruner, syncRevision } from './controllers/revision.ts';
import { syncClusterOperator, syncStatus } from './controllers/status.ts';
import { syncEndpoints, syncTargetConfig } from './controllers/target-config.ts';
import { memberCache, openEtcd } from './etcd-client.ts';
import { eventRecorder } from './events.ts';
import { makeOperatorObjects, OPERATOR_NAMESPACE } from './install.ts';
import { ETCD, type EtcdResource, openStatus } from './own-status.ts';
import { type Profile, type ProfileName, PROFILES } from './rules/profiles.ts';
import type { Member } from './rules/types.ts';
import { readView, type View } from './view.ts';

export interface OperatorOptions {
  api: Api;
  profile: Profile;
  /** `etcds/cluster` at startup. */
  resource: EtcdResource;
  images: ControlPlaneImages;
  pki: ClusterPki;
  delays: () => Delays;
  log: (line: string) => void;
  signal: AbortSignal;
}

const CYCLE_MS = 1500;
const MEMBERS_MS = 2000;

/** These run in order with the same view, so each controller sees the others' writes in the next cycle. */
const CYCLE: Record<string, Sync> = {
  EtcdEndpointsController: syncEndpoints,
  TargetConfigController: syncTargetConfig,
  EtcdCertSignerController: syncCertificates,
  RevisionController: syncRevision,
  InstallerController: syncInstaller,
  GuardController: syncGuards,
  PruneController: syncPruner,
  StatusController: syncStatus,
  ClusterOperatorStatusController: syncClusterOperator,
};

const LEASES = `/apis/coordination.k8s.io/v1/namespaces/${OPERATOR_NAMESPACE}/leases`;
const NAME = 'openshift-cluster-etcd-operator-lock';
/** library-go's defaults. */
const LEASE_SECONDS = 137;
const RENEW_DEADLINE_MS = 107_000;
const RENEW_EVERY_MS = 26_000;
const POLL_MS = 2000;

/** Runs until the signal aborts. Failures are logged and retried. */
async function runOperator(options: OperatorOptions): Promise<void> {
  const { signal, log } = options;
  const state: State = { view: undefined, members: undefined };
  const operator = open(options, state);
  log(`operator ${operator.profile.name} started, revision ${operator.ownStatus.latest()}`);
  const run = (name: string, everyMs: number, work: () => Promise<void>) =>
    repeat(work, { everyMs, signal, log: (text) => log(`${name}: ${text}`) });
  const runWithView = (name: string, work: (view: View) => Promise<void>) =>
    run(name, MEMBERS_MS, async () => {
      if (state.view && state.view.etcd.spec?.managementState !== 'Unmanaged') await work(state.view);
    });
  await Promise.all([
    run('view', CYCLE_MS, () => cycle(operator, state)),
    runWithView('members', async () => {
      state.members = await operator.etcd.members().catch(messageOf);
    }),
    operator.cache.run(signal, () => state.view !== undefined),
    runWithView('ClusterMemberController', memberController(operator)),
    runWithView('ClusterMemberRemovalController', removalController(operator)),
  ]);
}

interface State {
  view: View | undefined;
  members: readonly Member[] | string | undefined;
}

function open(options: OperatorOptions, state: State): Operator {
  const { api, pki, profile, resource, log } = options;
  const credential = { ca: pki.read('etcd-signer.crt'), ...pairOf(pki, 'etcd-client') };
  const etcd = openEtcd(credential, () => clientUrls(state.view));
  const lagFactor = () => options.delays().operatorLagFactor;
  return {
    ...options,
    ownStatus: openStatus(resource, profile),
    record: eventRecorder(api, log),
    etcd,
    cache: memberCache(etcd, lagFactor),
    liveMembers: () => state.members,
    due: createDebouncer(lagFactor),
  };
}

async function cycle(operator: Operator, state: State): Promise<void> {
  const view = await readView(operator.api);
  state.view = view;
  if (view.etcd.spec?.managementState === 'Unmanaged') return;
  for (const [name, sync] of Object.entries(CYCLE)) {
    try {
      await sync(view, operator);
    } catch (error) {
      operator.log(`${name}: ${messageOf(error)}`);
    }
  }
  await operator.ownStatus.flush(operator.api);
}

/** Uses the last view, so that the operator can query etcd while the API is down. */
function clientUrls(view: View | undefined): string[] {
  const endpoints = Object.values(view?.object('configmap', 'etcd-endpoints')?.data ?? {});
  const addresses = new Set([...endpoints, ...(view?.masters ?? []).map(({ address }) => address)]);
  return [...addresses].map((address) => `https://${address}:2379`);
}

interface EtcdOperatorOptions {
  lab: Lab;
  profile: ProfileName;
  signal: AbortSignal;
  write: (line: string) => void;
}

/**
 * Stands in for OpenShift's cluster-etcd-operator until the signal aborts or it must restart. All state except caches
 * is in the API, so it can be killed and restarted at any time, like the real operator.
 */
export async function runEtcdOperator({ lab, profile, signal, write }: EtcdOperatorOptions): Promise<void> {
  const { settings, pki } = lab;
  const log = (line: string) => write(`${new Date().toISOString()} etcd-operator: ${line}`);
  const { foundations } = JSON.parse(readFileSync(stateFile(settings), 'utf8')) as LabState;
  const token = await makeOperatorObjects(lab.api, foundations.etcdImage, log, signal);
  if (token === undefined) return;
  const api = openApi(settings, pki.read(SERVER_CA), { token });
  const resource = await api.get<EtcdResource>(ETCD);
  const leadership = new AbortController();
  const operator = runOperator({
    api,
    // The real operator has no quorum guard on a single node.
    profile: lab.masters.length === 1 ? { ...PROFILES[profile], guarded: [] } : PROFILES[profile],
    resource,
    images: foundations,
    delays: () => readDelays(settings),
    pki,
    log,
    signal: leadership.signal,
  });
  await Promise.all([operator, holdLease(api, signal).finally(() => leadership.abort())]);
  if (signal.aborted) return;
  log('leader election lost');
  await awaitRestart(lab, signal);
}

interface Lease {
  metadata: { resourceVersion: string };
}

/** Holds the leader lease. Returns if the API is down past the renew deadline, or a restore rolls the lease back. */
async function holdLease(api: Api, signal: AbortSignal): Promise<void> {
  const holder = { holderIdentity: `etcd-operator_${randomUUID()}`, leaseDurationSeconds: LEASE_SECONDS };
  let renewedAt = Date.now();
  let version = 0;
  while (!signal.aborted && Date.now() - renewedAt < RENEW_DEADLINE_MS) {
    try {
      if (version === 0) await create(api, LEASES, { metadata: { name: NAME } });
      else if (versionOf(await api.get<Lease>(`${LEASES}/${NAME}`)) < version) return;
      if (version === 0 || Date.now() - renewedAt >= RENEW_EVERY_MS) {
        const spec = { ...holder, renewTime: new Date().toISOString().replace('Z', '000Z') };
        version = versionOf(await api.send<Lease>('PATCH', `${LEASES}/${NAME}`, { spec }));
        renewedAt = Date.now();
      }
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return;
    }
    await sleepUnlessAborted(POLL_MS, signal);
  }
}

function versionOf({ metadata }: Lease): number {
  return Number(metadata.resourceVersion);
}

/**
 * The real operator crash-loops while the API is down, then waits for its predecessor's lease to expire. The stand-in
 * runs outside the cluster, so it stops its pod's container to cause the same backoff in the kubelet.
 */
async function awaitRestart(lab: Lab, signal: AbortSignal): Promise<void> {
  let waitingSince = Date.now();
  while (!signal.aborted) {
    const isApiUp = await succeeds(lab.api.get(LEASES));
    const containers = await operatorContainers(lab);
    if (!isApiUp)
      await Promise.allSettled(containers.map(({ node, id }) => lab.sh(node, ['crictl', 'stop', id])));
    if (!isApiUp || containers.length === 0) waitingSince = Date.now();
    else if (Date.now() - waitingSince >= readDelays(lab.settings).operatorLeaseSeconds * 1000) return;
    await sleepUnlessAborted(5000, signal);
  }
}

async function operatorContainers(lab: Lab): Promise<{ node: string; id: string }[]> {
  const perNode = lab.masters.map(async (node) => {
    const running = await lab.containers(node).catch(() => []);
    return running
      .filter(({ namespace }) => namespace === OPERATOR_NAMESPACE)
      .map(({ id }) => ({ node, id }));
  });
  return (await Promise.all(perNode)).flat();
}
