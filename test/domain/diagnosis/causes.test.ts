import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known } from '../../../domain/cluster/reading.ts';
import { causesFirst } from '../../../domain/diagnosis/causes/causes.ts';
import { possibleCausesOf } from '../../../domain/diagnosis/causes/possible-causes.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { type Finding, type FindingCode, findingCodes } from '../../../domain/diagnosis/finding.ts';
import { rollOutRevision } from '../../support/faults/platform.ts';
import {
  healthyObservation,
  incidentOn,
  masterOf,
  observedAt,
  secondsAfter,
} from '../../support/observations.ts';

test('no finding is among its own possible causes', () => {
  for (const code of findingCodes) {
    const before = new Set<string>();
    for (const queue = [...possibleCausesOf(code)]; queue.length > 0;) {
      const cause = queue.shift()!;
      assert.notEqual(cause, code, `${code} causes itself`);
      if (!before.has(cause)) queue.push(...possibleCausesOf(cause));
      before.add(cause);
    }
  }
});

function findingOf(code: FindingCode, severity: Finding['severity'], node?: string): Finding {
  return { code, severity, sentence: '', evidence: [], remedy: { page: '' }, ...(node ? { node } : {}) };
}

test('a fault on one node is never the cause of a fault on another', () => {
  const found = [
    findingOf('NodeNotReady', 'critical', 'master-0'),
    findingOf('EtcdMemberUnhealthy', 'critical', 'master-1'),
  ];
  assert.ok(causesFirst(found).every(({ cause }) => cause === undefined));
});

test('an admin credential that is only stored on a node is not the cause of failures there', () => {
  for (const [severity, cause] of [
    ['warning', undefined],
    ['critical', 'AdminCredentialOnNode'],
  ] as const) {
    const found = [
      findingOf('AdminCredentialOnNode', severity, 'master-1'),
      findingOf('OperatorDegraded', 'warning', 'master-1'),
    ];
    assert.equal(causesFirst(found).find(({ code }) => code === 'OperatorDegraded')?.cause?.code, cause);
  }
});

test('a warning that causes a critical finding is listed before that finding and before other warnings', () => {
  const found = [
    findingOf('SignerDown', 'warning'),
    findingOf('EtcdDiskSlow', 'warning'),
    findingOf('EtcdNoLeader', 'critical'),
    findingOf('ApiUnreachable', 'critical'),
  ];
  assert.deepEqual(
    causesFirst(found).map(({ code, cause }) => [code, cause?.code]),
    [
      ['EtcdDiskSlow', undefined],
      ['EtcdNoLeader', 'EtcdDiskSlow'],
      ['ApiUnreachable', 'EtcdDiskSlow'],
      ['SignerDown', 'EtcdDiskSlow'],
    ],
  );
});

test('a revision that waits for a lost kubelet is not reported as a rollout or as a cause', () => {
  const observation = incidentOn('master-1');
  rollOutRevision(observation);
  masterOf(observation, 'master-1').apiServer = known({ healthy: false, detail: '500' }, 'ssh');
  const found = diagnose(observation, known({ runs: [], leaseWatched: false }, 'Temporal'));
  assert.deepEqual(
    found.map(({ code, severity }) => [code, severity]),
    [
      ['KubeletClientCredentialLost', 'critical'],
      ['ApiServerUnhealthy', 'critical'],
    ],
  );
});

test('a rollout that has lasted an hour is not a cause, because its operator may have died', () => {
  const observation = healthyObservation();
  rollOutRevision(observation, 'etcd');
  masterOf(observation, 'master-1').etcd = known({ healthy: false, detail: 'connection refused' }, 'ssh');
  const etcd = {
    name: 'etcd',
    available: true,
    progressing: true,
    degraded: false,
    message: 'NodeInstaller',
  };
  const severityAfter = (seconds: number) => {
    const since = secondsAfter(observedAt, -seconds);
    observation.platform.clusterOperators = known([{ ...etcd, since }], 'GET clusteroperators');
    const found = diagnose(observation, known({ runs: [], leaseWatched: false }, 'Temporal'));
    return found.find(({ code }) => code === 'EtcdMemberUnhealthy')?.severity;
  };
  assert.deepEqual([severityAfter(600), severityAfter(3600)], ['info', 'critical']);
});

test('a consequence of an informational finding is also informational', () => {
  const found = [
    findingOf('RevisionRollOut', 'info', 'master-1'),
    findingOf('ApiServerUnhealthy', 'critical', 'master-1'),
  ];
  assert.deepEqual(
    causesFirst(found).map(({ severity }) => severity),
    ['info', 'info'],
  );
});
