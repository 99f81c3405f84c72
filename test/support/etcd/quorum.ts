import assert from 'node:assert/strict';
import { inspectionOf } from '../../../activities/etcd-quorum-restore/simulated-inspection.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { knownValue } from '../../../activities/simulator/observations/etcd.ts';
import type { RestoreChoices } from '../../../domain/run/choices/restore.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import { defaultEtcdPolicy, defaultPolicy } from '../../../domain/run/policy/policy.ts';
import type { QuorumDecision } from '../../../domain/runbooks/etcd-quorum-restore/decide.ts';
import type { Inspection, SnapshotFile } from '../../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import { etcdQuorumRestore } from '../../../domain/runbooks/etcd-quorum-restore/runbook.ts';
import { digestOf } from '../../../lib/digest.ts';
import { etcdMasterIn, healthyEtcd } from '../../activities/simulator/etcd/state.ts';

export const masterStates = {
  runs: {},
  stopped: { stopped: true },
  lost: { data: 'lost' },
  corrupt: { data: 'corrupt' },
  off: { ssh: false, stopped: true },
  unreached: { ssh: false },
} as const;

export type MasterState = keyof typeof masterStates;

/** A cluster without an API, with one master for each state: master-0, master-1, and so on. */
export function afterOutage(name: string, ...each: MasterState[]) {
  const cluster = healthyEtcd(name, { masters: each.map((_, at) => `master-${at}`) });
  for (const [at, state] of each.entries()) {
    Object.assign(etcdMasterIn(cluster, `master-${at}`), masterStates[state]);
  }
  return Object.assign(cluster, { scripts: scriptHashes(), apiReachable: false, signerAlive: false });
}

/** An hour after the last write. */
export const now = '2026-11-22T09:00:00.000Z';

export function inspected(...each: MasterState[]): Inspection {
  return inspectionOf(afterOutage('prod', ...each), new Date(now));
}

/** The same on kubeadm, where each master states its own peer URL. */
export function inspectedOnKubeadm(...each: MasterState[]): Inspection {
  const inspection = inspected(...each);
  for (const [at, { seen }] of inspection.masters.entries())
    if (seen.known) seen.value.peerUrl = `https://${seen.value.peers[at]!.host}:2380`;
  return { ...inspection, platformName: 'kubeadm' };
}

export function on(inspection: Inspection, master: number) {
  return knownValue(inspection.masters[master]!.seen);
}

export function snapshotFile(more: Partial<SnapshotFile> = {}): SnapshotFile {
  const file = { path: '/home/core/backup/snapshot_1.db', bytes: 4128, trailer: 'ab'.repeat(32), hosts: [] };
  return { ...file, whole: 'yes', revision: 70_000, until: '2026-11-21T08:00:00.000Z', ...more };
}

export function decideQuorum(
  observation: Inspection,
  restore: RestoreChoices = {},
  more: Partial<QuorumDecision> = {},
) {
  return decideRunbook(
    etcdQuorumRestore,
    {
      observation,
      request: { cluster: 'prod', requester: 'ada', origin: 'cli', restore },
      policy: { ...defaultPolicy, approvals: 'signed' },
      etcdPolicy: defaultEtcdPolicy,
      runId: 'a1b2c3d4e5f6',
      scripts: scriptHashes(),
      firstSeen: '2026-11-22T08:57:00.000Z',
      now,
      ...more,
    },
    digestOf,
  );
}

export function quorumPlan(...args: Parameters<typeof decideQuorum>) {
  const verdict = decideQuorum(...args);
  assert.equal(verdict.kind, 'proceed', verdict.because);
  return verdict.plan;
}
