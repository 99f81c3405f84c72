import type { ActivityResult } from '../../domain/run/activities.ts';
import {
  membersAtEnd,
  type QuorumParameters,
} from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { verifyOperatorsSettled } from '../../domain/runbooks/etcd-quorum-restore/postconditions.ts';
import {
  checkBeforeFence,
  checkBeforeStart,
} from '../../domain/runbooks/etcd-quorum-restore/preflight/before-change.ts';
import { sleep } from '../../lib/wait.ts';
import { failure } from '../common/failure.ts';
import { heartbeating } from '../common/heartbeat.ts';
import { hasQuorum, serving } from '../simulator/etcd/operator.ts';
import { requireReachable } from '../simulator/etcd/ssh.ts';
import { etcdMasterIn, type EtcdModel } from '../simulator/etcd/state.ts';
import { change, unchanged } from '../simulator/kubelet/actions.ts';
import { observationOf } from '../simulator/observe.ts';
import { simulationOf } from '../simulator/platforms.ts';
import { kubeletReports } from '../simulator/state.ts';
import type { QuorumActivities } from './activities.ts';
import type { Admission } from './context.ts';
import { inspectionOf } from './simulated-inspection.ts';

const ticksPerRound = 12;

/** Simulated EtcdQuorumRestore actions. Like the real ones, they check first, so they are idempotent. */
export function simulatedQuorumActions(
  load: () => EtcdModel,
  clock: () => Date,
): Omit<QuorumActivities, 'surveyEtcd'> {
  const restores = () => (load().model.restores ??= {});
  const recheckPreconditions = (preflightCheck: typeof checkBeforeFence, params: QuorumParameters) => {
    const because = preflightCheck(inspectionOf(load(), clock()), params);
    if (because !== undefined) throw failure('PreconditionFailed', because, { unbegun: true });
  };
  return {
    prepareRestore: async ({ pins: params }) => {
      if (restores()[params.runId]) return unchanged('The new data is ready.');
      restores()[params.runId] = 'prepared';
      return change(load(), `prepare ${params.first}`, 'The new data is ready.');
    },
    discardStagedSnapshot: async () => {},
    noteLoss: async () => ({
      changed: true,
      sentence: 'The practice cluster has no writes to lose.',
      changes: [],
    }),
    fenceMasters: async ({ pins: params }) => {
      if (restores()[params.runId] === 'started') return unchanged('This run has already started etcd.');
      recheckPreconditions(checkBeforeFence, params);
      for (const node of params.fenced) fence(load(), node, params.runId);
      return { changed: true, sentence: 'The old data is in quarantine.' };
    },
    unfenceMasters: async ({ pins: params, nodes }) => {
      if (restores()[params.runId] === 'started')
        throw failure('PreconditionFailed', 'this run has already started etcd');
      restores()[params.runId] = 'aborted';
      for (const node of nodes) unfence(load(), node, params.runId);
      return { changed: true, sentence: 'The old data was restored.' };
    },
    startQuorum: async ({ pins: params }) => {
      if (restores()[params.runId] === 'started') return unchanged('This run has already started etcd.');
      recheckPreconditions(checkBeforeStart, params);
      restores()[params.runId] = 'started';
      return start(load(), params);
    },
    bringApiBack: async () => {
      if (!hasQuorum(load())) throw failure('NotYetHealthy', 'etcd has no leader');
      Object.assign(load(), { apiReachable: true, signerAlive: true });
      return { changed: true, sentence: 'The API responds.' };
    },
    admitNext: async ({ pins: params, nodes }) => {
      // Avoids a busy loop: OldMemberGuard retries immediately for as long as a kubelet is broken.
      if (!nodes.every((node) => kubeletReports(load(), node)))
        await heartbeating((signal) => sleep(1000, signal));
      return admit(load(), params.first, nodes);
    },
    proveQuorumServes: async ({ pins: params }) => verifyVoters(load(), membersAtEnd(params)),
    proveEtcdWhole: async ({ pins: params }) => verifyVoters(load(), Object.keys(params.hosts)),
    provePlatformRestored: async () => {
      const { missing, ...settled } = verifyOperatorsSettled(observationOf(load(), clock()));
      if (missing.length > 0) throw failure('NotYetHealthy', missing.join('; '));
      return settled;
    },
    awaitOldMembers: async ({ pins: params, nodes }) => {
      await heartbeating((signal) => sleep(1000, signal));
      const state = restores()[params.runId];
      if (state === 'aborted') return { back: [], over: 'The run was aborted before it restored anything.' };
      return { back: nodes.filter((node) => state === 'started' && etcdMasterIn(load(), node).ssh) };
    },
    fenceOldMember: async ({ pins: params, node }) => fence(load(), node, params.runId),
  };
}

function fence(cluster: EtcdModel, node: string, runId: string): ActivityResult {
  const master = etcdMasterIn(cluster, node);
  if (master.quarantine[runId]) return unchanged(`${node} is already fenced.`);
  master.quarantine[runId] = master.data === 'aside' ? 'lost' : master.data;
  Object.assign(master, { data: 'aside', stopped: true });
  return change(cluster, `fence ${node}`, `${node} is fenced.`);
}

function unfence(cluster: EtcdModel, node: string, runId: string): void {
  const master = etcdMasterIn(cluster, node);
  if (!master.quarantine[runId]) return;
  Object.assign(master, { data: master.quarantine[runId], stopped: false });
  delete master.quarantine[runId];
  cluster.effects.push(`unfence ${node}`);
}

function start(cluster: EtcdModel, params: QuorumParameters): ActivityResult {
  const { restore, first, runId } = params;
  const nodes = restore ? [first] : membersAtEnd(params);
  for (const node of nodes)
    Object.assign(etcdMasterIn(cluster, node), { data: 'sound', stopped: false, behind: 0 });
  if (restore) {
    const { address, memberId: id } = Object.assign(etcdMasterIn(cluster, first), { memberId: `b${runId}` });
    cluster.model.alarms = undefined;
    delete cluster.model.database;
    cluster.model.clusterId = `c${runId}`;
    cluster.model.members = [{ id, name: first, address, learner: false, started: true }];
  }
  return change(cluster, `start ${nodes.join(', ')}`, 'etcd was started.');
}

function waitingAmong(cluster: EtcdModel, nodes: string[]): string[] {
  return nodes.filter((node) => serving(cluster, node)?.learner !== false);
}

function admit(cluster: EtcdModel, first: string, nodes: string[]): Admission {
  const candidates = waitingAmong(cluster, nodes);
  // The real activity lists the members on the first master, and then inspects every waiting one.
  for (const one of [first, ...candidates]) requireReachable(cluster, one);
  const [node] = candidates;
  if (node === undefined) return { waiting: [] };
  const master = etcdMasterIn(cluster, node);
  if (master.stopped) cluster.effects.push(`release ${node}`);
  master.stopped = false;
  for (let ticks = 0; ticks < ticksPerRound; ticks++) simulationOf(cluster).tick(cluster);
  const waiting = waitingAmong(cluster, nodes);
  return { waiting, turn: { node, state: waiting.includes(node) ? 'not-added' : 'joined' } };
}

function verifyVoters(cluster: EtcdModel, nodes: string[]): { proofs: string[] } {
  const [missing] = waitingAmong(cluster, nodes);
  if (missing !== undefined) throw failure('NotYetHealthy', `${missing} has no voting member`);
  return { proofs: nodes.map((node) => `${node} has a voting member`) };
}
