import { fieldsOf } from '../../../domain/approvals/input.ts';
import { quorumOf, toleranceOf } from '../../../domain/cluster/topology.ts';
import { overrideTargets } from '../../../domain/overrides/override.ts';
import { kubeletReports } from '../state.ts';
import type { EtcdModel, SimulatedMaster, SimulatedMember } from './state.ts';

/** Whether etcd runs on this master. Its pod starts only if it is configured with the master's own address. */
export function isEtcdRunning({ model }: EtcdModel, name: string): boolean {
  const master = model.masters[name];
  if (!master || master.stopped || master.files !== 'usable' || master.manifest !== 'present') return false;
  return model.revisions[master.revision]?.[name] === master.address;
}

/** The member that serves on this master: it has a listed member's data, and its peers can reach it. */
export function serving(cluster: EtcdModel, name: string): SimulatedMember | undefined {
  const { model } = cluster;
  const master = model.masters[name];
  if (!master || master.data !== 'sound' || !isEtcdRunning(cluster, name)) return undefined;
  const member = model.members.find(({ id }) => id === master.memberId);
  const isReached = member?.address === master.address && master.inAllCerts === master.address;
  return member?.started === true && isReached ? member : undefined;
}

function healthyVoters(cluster: EtcdModel): SimulatedMember[] {
  return Object.keys(cluster.model.masters).flatMap((name) => {
    const member = serving(cluster, name);
    return member && !member.learner ? [member] : [];
  });
}

export function hasQuorum(cluster: EtcdModel): boolean {
  return (
    healthyVoters(cluster).length >= quorumOf(cluster.model.members.filter(({ learner }) => !learner).length)
  );
}

export function isRollingOut({ model: { masters, latest } }: EtcdModel): boolean {
  return Object.values(masters).some(({ revision }) => revision !== latest);
}

/** Checks in the same order as the operator. */
export function quorumGuardAllows(cluster: EtcdModel): boolean {
  if (isRollingOut(cluster) || isOverridden(cluster)) return true;
  const healthy = healthyVoters(cluster).length;
  return healthy >= 3 && toleranceOf(cluster.model.members.length, healthy) >= 1;
}

export function overridesOf({ etcdObject }: EtcdModel): unknown {
  return (etcdObject as { spec: { unsupportedConfigOverrides?: unknown } }).spec.unsupportedConfigOverrides;
}

function isOverridden(cluster: EtcdModel): boolean {
  return fieldsOf(overridesOf(cluster))?.[overrideTargets['etcd-unsafe-override'].key] === true;
}

/** Simulates about five seconds of platform activity: Machine, certificates, revision, installer and membership. */
export function tick(cluster: EtcdModel): void {
  syncMachines(cluster);
  renewCertificates(cluster);
  requestRevision(cluster);
  createRevision(cluster);
  install(cluster);
  join(cluster);
}

/** True once `what` has waited for more than `after` ticks. */
function hasWaited({ model }: EtcdModel, what: string, after: number | 'never'): boolean {
  const count = (model.counters[what] = (model.counters[what] ?? 0) + 1);
  return after !== 'never' && count > after;
}

function resetCounter({ model }: EtcdModel, what: string): void {
  delete model.counters[what];
}

function syncMachines(cluster: EtcdModel): void {
  for (const [name, master] of Object.entries(cluster.model.masters)) {
    if (master.machine === master.address) resetCounter(cluster, `machine ${name}`);
    else if (hasWaited(cluster, `machine ${name}`, cluster.model.lag.machine))
      master.machine = master.address;
  }
}

/**
 * During a rollout, the operator from the main branch renews certificates only if `etcd-all-certs` has lost its key.
 * The 4.17 operator does the same while its quorum guard blocks, whereas 4.16 then renews none.
 */
function renewCertificates(cluster: EtcdModel): void {
  const { kind } = cluster.model;
  const signs = kind === 'revision-gated' ? !isRollingOut(cluster) : quorumGuardAllows(cluster);
  for (const master of Object.values(cluster.model.masters)) {
    const isRequested = master.secrets === '' || master.inAllCerts === '';
    if (!signs && !(isRequested && kind !== 'all-gated')) continue;
    master.secrets = master.address;
    master.inAllCerts = master.address;
  }
}

function requestRevision(cluster: EtcdModel): void {
  const { model } = cluster;
  if (model.kind !== 'revision-gated' && !quorumGuardAllows(cluster)) return;
  const now = Object.fromEntries(Object.entries(model.masters).map(([name, { address }]) => [name, address]));
  const newest = model.wanted ?? model.revisions[model.latest] ?? {};
  if (Object.keys(now).some((name) => now[name] !== newest[name])) model.wanted = now;
}

function createRevision(cluster: EtcdModel): void {
  const { model } = cluster;
  if (!model.managed || !model.wanted || !quorumGuardAllows(cluster)) return;
  if (!hasWaited(cluster, 'revision', model.lag.revision)) return;
  resetCounter(cluster, 'revision');
  model.latest += 1;
  model.revisions[model.latest] = model.wanted;
  delete model.wanted;
  cluster.effects.push(`operator: revision ${model.latest}`);
}

/** One node at a time. A node whose member is not serving goes first. */
function install(cluster: EtcdModel): void {
  const { model } = cluster;
  const behind = Object.keys(model.masters).filter((name) => model.masters[name]?.revision !== model.latest);
  const next = behind.find((name) => !serving(cluster, name)) ?? behind[0];
  const master = next === undefined ? undefined : model.masters[next];
  if (next === undefined || !master?.ready || !kubeletReports(cluster, next)) return;
  if (!hasWaited(cluster, `installer ${next}`, model.lag.installer)) return;
  resetCounter(cluster, `installer ${next}`);
  Object.assign(master, { revision: model.latest, files: 'usable', manifest: 'present' });
}

/**
 * Adds a member unless a voter is unhealthy. A learner becomes a voter one tick later, which creates another revision.
 */
function join(cluster: EtcdModel): void {
  const { model } = cluster;
  const learner = model.members.find((member) => member.learner);
  if (learner) return promote(cluster, learner);
  if (healthyVoters(cluster).length < model.members.length) return;
  for (const [name, master] of Object.entries(model.masters)) {
    if (model.members.some(({ address }) => address === master.address)) continue;
    if (!mayJoin(cluster, name, master) || !hasWaited(cluster, `join ${name}`, model.lag.join)) continue;
    const id = `a${String(model.nextId++).padStart(15, '0')}`;
    model.members.push({ id, name: '', address: master.address, learner: true, started: false });
    cluster.effects.push(`operator: add ${id}`);
    return;
  }
}

/** The pod waits to be added. It archives old data itself, unless that data is unreadable. */
function mayJoin(cluster: EtcdModel, name: string, master: SimulatedMaster): boolean {
  return (
    isEtcdRunning(cluster, name) &&
    kubeletReports(cluster, name) &&
    master.machine === master.address &&
    master.data !== 'corrupt'
  );
}

function promote(cluster: EtcdModel, learner: SimulatedMember): void {
  const { model } = cluster;
  const found = Object.entries(model.masters).find(([, { address }]) => address === learner.address);
  if (!found) return;
  const [name, master] = found;
  if (!learner.started) {
    // Peers reject a certificate for another address.
    if (!isEtcdRunning(cluster, name) || master.inAllCerts !== master.address) return;
    Object.assign(learner, { started: true, name });
    Object.assign(master, { memberId: learner.id, data: 'sound' });
    return;
  }
  learner.learner = false;
  model.wanted ??= { ...model.revisions[model.latest] };
  cluster.effects.push(`operator: promote ${learner.id}`);
}
