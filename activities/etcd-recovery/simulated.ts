import { snapshotDirectory } from '../../domain/cluster/etcd/names.ts';
import { quarantineDirectory } from '../../domain/cluster/etcd/quarantine.ts';
import { platformOf } from '../../domain/platform/index.ts';
import { verifyEtcdRecovered } from '../../domain/run/etcd/postconditions.ts';
import type {
  EtcdActivityInput,
  EtcdParameters,
} from '../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import type { AwaitEtcdInput } from '../cluster/etcd/observe/await-etcd.ts';
import { failure } from '../common/failure.ts';
import { isRecoveryOver } from '../engine/temporal/run-over.ts';
import { spaceOn } from '../simulator/etcd/database.ts';
import { etcdObservationOf, hashesOf, isRun, quorumGuardOf } from '../simulator/etcd/observe.ts';
import { serving } from '../simulator/etcd/operator.ts';
import { requireReachable } from '../simulator/etcd/ssh.ts';
import { etcdMasterIn, type EtcdModel } from '../simulator/etcd/state.ts';
import { change, unchanged } from '../simulator/kubelet/actions.ts';
import { simulationOf } from '../simulator/platforms.ts';
import type { EtcdActivities } from './activities.ts';

type Reads = 'observeEtcd' | 'awaitEtcd' | 'readEtcdGate';

/** The simulated duration of one tick. */
const tickMs = 5_000;
const snapshotSha256 = '5e'.repeat(32);

export function simulatedEtcdObserve(load: () => EtcdModel, clock: () => Date): Pick<EtcdActivities, Reads> {
  return {
    observeEtcd: async ({ before }) => {
      const cluster = load();
      simulationOf(cluster).tick(cluster);
      return etcdObservationOf(cluster, clock(), before);
    },
    readEtcdGate: async () => {
      const cluster = load();
      if (!cluster.apiReachable)
        return { latestAvailableRevision: 0, gate: 'unknown', because: 'ECONNREFUSED' };
      return quorumGuardOf(cluster);
    },
    awaitEtcd: async (input) => {
      const cluster = load();
      for (let left = Math.floor(input.timeoutMs / tickMs); ; left--) {
        const { proofs, missing } = checkGoal(cluster, input, clock());
        if (missing.length === 0) return { proofs };
        if (left <= 0)
          throw failure(
            machineLags(cluster, input) ? 'MachineNotFollowing' : 'NotYetHealthy',
            missing.join('; '),
          );
        simulationOf(cluster).tick(cluster);
      }
    },
  };
}

function machineLags(cluster: EtcdModel, { pins: params, goal }: AwaitEtcdInput): boolean {
  const { machine, address } = etcdMasterIn(cluster, params.target.node);
  return goal !== 'revision' && machine !== address;
}

function checkGoal(
  cluster: EtcdModel,
  { goal, after = 0, pins: params }: AwaitEtcdInput,
  now: Date,
): { proofs: string[]; missing: string[] } {
  const { model } = cluster;
  const { node } = params.target;
  const master = etcdMasterIn(cluster, node);
  if (goal === 'revision')
    return conditionResult(
      model.latest > after && (params.certificates.cure === 'none' || master.inAllCerts === master.address),
      `revision ${model.latest} is newer than ${after}`,
    );
  if (goal === 'rolled-out')
    return conditionResult(
      master.revision === model.latest && model.revisions[master.revision]?.[node] === master.address,
      `the etcd pod on ${node} is at revision ${model.latest}`,
    );
  const member = serving(cluster, node);
  if (goal === 'voter')
    return conditionResult(member !== undefined && !member.learner, `${node} has a voting member`);
  return verifyEtcdRecovered(etcdObservationOf(cluster, now), hashesOf(cluster), {
    pins: params,
    raftGapAtMost: 1_000,
  });
}

function conditionResult(holds: boolean, description: string): { proofs: string[]; missing: string[] } {
  return holds
    ? { proofs: [description], missing: [] }
    : { proofs: [], missing: [`waiting until ${description}`] };
}

/** Simulated EtcdRecovery actions. Like the real ones, they check first, so they are idempotent. */
export function simulatedEtcdActions(load: () => EtcdModel): Omit<EtcdActivities, Reads> {
  return {
    takeSnapshot: async ({ pins: params }) => {
      const cluster = load();
      requireReachable(cluster, params.executor.node);
      return { ...saveSnapshot(cluster, params), sha256: snapshotSha256, bytes: 110_000_160 };
    },
    copySnapshot: async ({ pins: params, snapshot }) => {
      const cluster = load();
      const path = `/var/lib/cpr/snapshots/${cluster.name}-${params.runId}.age`;
      if (!cluster.model.snapshots.includes(params.runId) || snapshot.sha256 !== snapshotSha256)
        throw failure('PreconditionFailed', `${snapshot.path} no longer exists`);
      if (cluster.model.copies.includes(path)) return { ...unchanged(`${path} already exists.`), path };
      cluster.model.copies.push(path);
      return { ...change(cluster, 'copy off node', `Wrote ${path}.`), path };
    },
    pauseRemediators: ({ pins: params }) => setPaused(load(), params, true),
    resumeRemediators: ({ pins: params }) => setPaused(load(), params, false),
    quarantineEtcd: async (input) => {
      const cluster = load();
      const { master, node } = targetOf(cluster, input);
      const directory = quarantineDirectory(input.pins, input.pins.target.node);
      if (master.quarantine[input.pins.runId])
        return { ...unchanged(`${directory} already exists.`), directory };
      master.quarantine[input.pins.runId] = master.data === 'aside' ? 'lost' : master.data;
      master.data = 'aside';
      if (platformOf(input.pins).members.startsWithoutData) master.manifest = 'quarantined';
      return { ...change(cluster, `quarantine ${node}`, `Moved the data to ${directory}.`), directory };
    },
    restoreEtcd: async (input) => {
      const cluster = load();
      const { master, node } = targetOf(cluster, input);
      const { pins: params } = input;
      if (!cluster.model.members.some(({ id }) => id === params.target.member?.id))
        throw failure('MemberRemoved', 'the member is no longer listed');
      const data = master.quarantine[params.runId];
      if (!data) return unchanged(`Run ${params.runId} has nothing in quarantine.`);
      master.data = data;
      if (platformOf(params).members.startsWithoutData) master.manifest = 'present';
      delete master.quarantine[params.runId];
      return change(cluster, `restore ${node}`, `Restored the etcd data on ${node}.`);
    },
    renewCertificates: async (input) => {
      const cluster = load();
      const { master, node } = targetOf(cluster, input);
      if (master.inAllCerts === master.address && master.secrets === master.address)
        return unchanged('The certificates are already valid.');
      if (master.secrets === '' || master.inAllCerts === '')
        return unchanged('New certificates were already requested.');
      if (input.pins.certificates.cure === 'delete-secrets') master.secrets = '';
      else master.inAllCerts = '';
      return change(cluster, `renew certificates of ${node}`, `Requested new certificates for ${node}.`);
    },
    removeMember: async ({ pins: params }) => {
      const cluster = load();
      requireReachable(cluster, params.executor.node);
      const { model } = cluster;
      const id = params.target.member?.id;
      if (!model.members.some((member) => member.id === id)) return unchanged(`${id} is no longer listed.`);
      model.members = model.members.filter((member) => member.id !== id);
      // The replacement member receives a copy of a surviving member's database, so its file has the same size.
      const { fileBytes = {} } = model.database ?? {};
      fileBytes[params.target.node] = spaceOn(model, params.executor.node).fileBytes;
      return change(cluster, `remove ${id}`, `Removed ${id}.`);
    },
    addMember: async (input) => {
      const cluster = load();
      const { master, node } = targetOf(cluster, input);
      if (serving(cluster, node)) return unchanged(`${node} already has a voter.`);
      const { model } = cluster;
      const id = `a${String(model.nextId++).padStart(15, '0')}`;
      model.members.push({ id, name: node, address: master.address, learner: false, started: true });
      Object.assign(master, { memberId: id, data: 'sound', manifest: 'present' });
      return change(cluster, `add ${id}`, `Added ${id}.`);
    },
    updateMember: async ({ pins: params, to }) => {
      const cluster = load();
      requireReachable(cluster, params.executor.node);
      const member = cluster.model.members.find(({ id }) => id === params.target.member?.id);
      if (!member) throw failure('PreconditionFailed', 'the member is no longer listed');
      const address = new URL(to[0] ?? '').hostname;
      if (member.address === address) return unchanged(`${member.id} is already at ${address}.`);
      member.address = address;
      return change(cluster, `update ${member.id} to ${address}`, `${member.id} is now at ${address}.`);
    },
    forceRedeployment: async ({ pins: params }) => {
      const cluster = load();
      const { model } = cluster;
      if (model.forceReason.includes(params.runId))
        return unchanged('The redeployment was already requested.');
      model.forceReason = `control-plane-recovery-${params.runId}`;
      model.wanted ??= { ...model.revisions[model.latest] };
      return change(cluster, 'force redeployment', 'Requested a redeployment.');
    },
  };
}

export function saveSnapshot(
  cluster: EtcdModel,
  { runId, executor }: { runId: string; executor: { node: string } },
) {
  const { snapshots } = cluster.model;
  const taken = { path: `${snapshotDirectory(runId)}/snapshot.db`, revision: 80_050 };
  if (snapshots.includes(runId)) return { ...unchanged(`${taken.path} already exists.`), ...taken };
  snapshots.push(runId);
  return { ...change(cluster, `snapshot through ${executor.node}`, `Saved ${taken.path}.`), ...taken };
}

async function setPaused(
  cluster: EtcdModel,
  { remediators, runId }: Pick<EtcdParameters, 'remediators' | 'runId'>,
  isPaused: boolean,
) {
  const mine = cluster.model.paused.filter(({ name }) => remediators.some((one) => one.name === name));
  const toChange = [];
  for (const one of mine) {
    const { by } = one;
    const needsChange = isPaused ? by !== runId && (await isFree(cluster.name, by)) : by === runId;
    if (needsChange) toChange.push(one);
  }
  if (toChange.length === 0)
    return unchanged(
      isPaused ? 'The health checks are already paused.' : 'This run has not paused any health checks.',
    );
  for (const one of toChange) {
    if (isPaused) one.by = runId;
    else delete one.by;
  }
  const names = toChange.map(({ name }) => name).join(', ');
  const verb = isPaused ? 'pause' : 'resume';
  return change(cluster, `${verb} ${names}`, `${isPaused ? 'Paused' : 'Resumed'} ${names}.`);
}

/** Queries the real Temporal server to find out whether the run has finished. */
async function isFree(cluster: string, by: string | undefined): Promise<boolean> {
  return by === undefined || (isRun(by) && (await isRecoveryOver(cluster, by)));
}

function targetOf(cluster: EtcdModel, { pins: params }: EtcdActivityInput) {
  const { node } = params.target;
  requireReachable(cluster, node);
  return { master: etcdMasterIn(cluster, node), node };
}
