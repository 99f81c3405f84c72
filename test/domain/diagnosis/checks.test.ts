import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { timedOut } from '../../../domain/cluster/timed-out.ts';
import { verdictOf } from '../../../domain/diagnosis/checks.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { rollOutRevision } from '../../support/faults/platform.ts';
import { crash, forDiagnosis, hostOf } from '../../support/hosts.ts';
import { healthyObservation, masterOf, masters } from '../../support/observations.ts';

/** The verdict, the checks that did not pass, and the findings. */
function judge(change: (observation: Observation) => unknown) {
  const observation = forDiagnosis(healthyObservation());
  change(observation);
  const findings = diagnose(observation, known({ runs: [], leaseWatched: false }, 'Temporal'));
  const { verdict, checks = [] } = verdictOf(observation, findings);
  const others = checks.filter(({ status }) => status !== 'pass');
  return {
    verdict,
    checks: others.map(({ name, status, reason }) => `${name}: ${reason ?? status}`),
    findings,
  };
}

test('a healthy cluster passes every check', () => {
  assert.deepEqual(
    judge(() => {}),
    { verdict: 'healthy', checks: [], findings: [] },
  );
});

test('a fault fails its own check only', () => {
  const { verdict, checks } = judge((observation) => (hostOf(observation).fileSystems[0]!.freeBytes = 0));
  assert.deepEqual([verdict, checks], ['unhealthy', ['disks: fail']]);
});

test('a component that is down on every master also fails the static pods check', () => {
  const { checks } = judge((observation) => {
    for (const node of masters) crash(observation, 'kube-scheduler', 'bad config', node);
  });
  assert.deepEqual(checks, ['static pods: fail', 'scheduler: fail']);
});

test('a cluster without findings is inconclusive if the host of a master could not be inspected', () => {
  const { verdict, checks, findings } = judge((observation) => {
    const failed = unknown('jq: command not found', 'ssh');
    Object.assign(masterOf(observation, 'master-2'), { host: failed, programs: failed });
  });
  assert.deepEqual([verdict, findings], ['inconclusive', []]);
  assert.ok(checks.includes('disks: jq: command not found'));
});

test('checks that lack permission are listed with the file to apply, and the cluster is healthy', () => {
  const { verdict, checks, findings } = judge(({ functions }) => {
    const forbidden = unknown('403', 'GET', 'ApiForbidden');
    Object.assign(functions!, { scheduler: forbidden, unavailableApis: forbidden });
  });
  assert.deepEqual(
    [verdict, checks],
    ['healthy', ['aggregated APIs: no permission', 'scheduler: no permission']],
  );
  assert.match(findings[0]?.sentence ?? '', /11-observe-health\.yaml.*`cpr setup lab`/);
});

test('a check neither passes nor fails while a rollout restarts its component', () => {
  const { verdict, checks } = judge((observation) => {
    rollOutRevision(observation);
    masterOf(observation, 'master-1').apiServer = known(
      { healthy: false, detail: 'connection refused' },
      'ssh',
    );
  });
  assert.deepEqual([verdict, checks], ['healthy', ['static pods: a rollout is in progress']]);
});

function timeOut(observation: Observation): void {
  const late = unknown(timedOut, 'ssh');
  Object.assign(masterOf(observation, 'master-2'), {
    kubelet: late,
    etcd: late,
    apiServer: late,
    host: late,
    programs: late,
  });
  observation.cost.cutShort = timedOut;
}

test('a timeout is inconclusive, and does not blame the master that had not responded yet', () => {
  const { verdict, findings } = judge(timeOut);
  assert.deepEqual([verdict, findings], ['inconclusive', []]);
});

test('a timeout keeps the faults that were found before it', () => {
  const { verdict, findings } = judge((observation) => {
    timeOut(observation);
    hostOf(observation).fileSystems[0]!.freeBytes = 0;
  });
  assert.deepEqual([verdict, findings.map(({ code }) => code)], ['unhealthy', ['DiskFull']]);
});

test('an observation from a release without functional checks is judged by its findings', () => {
  assert.deepEqual(verdictOf(healthyObservation(), []), { verdict: 'healthy', healthy: true });
});
