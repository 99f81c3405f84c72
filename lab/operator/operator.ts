import { messageOf } from '../../domain/text.ts';
import type { Api } from '../cluster/api/client.ts';
import { type ClusterPki, pairOf } from '../cluster/certificates/cluster-pki.ts';
import type { ControlPlaneImages } from '../cluster/static-pods/pod.ts';
import type { Delays } from '../platform/delays.ts';
import { repeat } from '../platform/loops.ts';
import { createDebouncer, type Operator, type Sync } from './context.ts';
import { syncCertificates } from './controllers/certificates.ts';
import { syncEndpoints } from './controllers/endpoints.ts';
import { syncGuards } from './controllers/guard.ts';
import { syncInstaller } from './controllers/installer.ts';
import { memberController, removalController } from './controllers/membership.ts';
import { syncPruner } from './controllers/pruner.ts';
import { syncRevision } from './controllers/revision.ts';
import { syncClusterOperator, syncStatus } from './controllers/status.ts';
import { syncTargetConfig } from './controllers/target-config.ts';
import { openEtcd } from './etcd-client.ts';
import { eventRecorder } from './events.ts';
import { memberCache } from './member-cache.ts';
import { type EtcdResource, openStatus } from './own-status.ts';
import type { Profile } from './rules/profiles.ts';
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

/** Runs until the signal aborts. Failures are logged and retried. */
export async function runOperator(options: OperatorOptions): Promise<void> {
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
