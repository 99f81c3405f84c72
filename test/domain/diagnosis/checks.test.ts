import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { verdictOf } from '../../../domain/diagnosis/overview/checks.ts';
import { knownValue } from '../../support/etcd/observations.ts';
import { rollOutRevision } from '../../support/faults/platform.ts';
import { crash, forDiagnosis, hostOf, logError, programsOf } from '../../support/hosts.ts';
import { healthyObservation, masterOf, masters } from '../../support/observations.ts';

/** The verdict, the checks that did not pass, and the findings. */
function evaluate(change: (observation: Observation) => unknown) {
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
    evaluate(() => {}),
    { verdict: 'healthy', checks: [], findings: [] },
  );
});

test('a fault fails its own check only', () => {
  const { verdict, checks } = evaluate((observation) => (hostOf(observation).fileSystems[0]!.freeBytes = 0));
  assert.deepEqual([verdict, checks], ['unhealthy', ['disks: fail']]);
});

test('a component that is down on every master also fails the static pods check', () => {
  const { checks } = evaluate((observation) => {
    for (const node of masters) crash(observation, 'kube-scheduler', 'bad config', node);
  });
  assert.deepEqual(checks, ['static pods: fail', 'scheduler: fail']);
});

test('a cluster without findings is inconclusive if the host of a master could not be inspected', () => {
  const { verdict, checks, findings } = evaluate((observation) => {
    const failed = unknown('jq: command not found', 'ssh');
    Object.assign(masterOf(observation, 'master-2'), { host: failed, programs: failed });
  });
  assert.deepEqual([verdict, findings], ['inconclusive', []]);
  assert.ok(checks.includes('disks: jq: command not found'));
});

test('checks that lack permission are listed with the file to apply, and the cluster is healthy', () => {
  const { verdict, checks, findings } = evaluate(({ functions }) => {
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
  const { verdict, checks } = evaluate((observation) => {
    rollOutRevision(observation);
    masterOf(observation, 'master-1').apiServer = known(
      { healthy: false, detail: 'connection refused' },
      'ssh',
    );
  });
  assert.deepEqual([verdict, checks], ['healthy', ['static pods: a rollout is in progress']]);
});

/** The member stopped after its health was read, so it is not a finding yet. */
function stopMember(observation: Observation, node: string): void {
  masterOf(observation, node).member!.read = unknown('connection refused', 'ssh');
}

function makeUnready(observation: Observation, node: string): void {
  const { mirrorPods } = masterOf(observation, node);
  const pod = knownValue(mirrorPods).find(({ name }) => name === `kube-apiserver-${node}`)!;
  Object.assign(pod, { ready: false, statusTime: observation.at });
}

for (const [kind, change, node, expected] of [
  ['etcd', stopMember, 'master-1', 'healthy'],
  ['etcd', stopMember, 'master-2', 'inconclusive'],
  ['kubeapiserver', stopMember, 'master-1', 'inconclusive'],
  ['kubeapiserver', makeUnready, 'master-1', 'healthy'],
  ['kubeapiserver', makeUnready, 'master-2', 'inconclusive'],
] as const)
  test(`during a rollout of ${kind} on master-1, ${change.name} on ${node} is ${expected}`, () => {
    const { verdict, checks } = evaluate((observation) => {
      rollOutRevision(observation, kind);
      change(observation, node);
    });
    assert.deepEqual([verdict, checks.length], [expected, 1]);
  });

test('a rollout does not excuse the only master', () => {
  const observation = forDiagnosis(healthyObservation());
  rollOutRevision(observation, 'etcd');
  stopMember(observation, 'master-1');
  const findings = diagnose(observation, known({ runs: [], leaseWatched: false }, 'Temporal'));
  const single = { ...observation, masters: [masterOf(observation, 'master-1')] };
  const etcd = verdictOf(single, findings).checks?.find(({ name }) => name === 'etcd');
  assert.equal(etcd?.reason, 'connection refused');
});

function timeOut(observation: Observation): void {
  const late = unknown('too late', 'ssh', undefined, { reason: 'TimedOut' });
  Object.assign(masterOf(observation, 'master-2'), {
    kubelet: late,
    etcd: late,
    apiServer: late,
    host: late,
    programs: late,
  });
  observation.cost.timedOut = true;
}

test('a timeout is inconclusive, and does not blame the master that had not responded yet', () => {
  const { verdict, findings } = evaluate(timeOut);
  assert.deepEqual([verdict, findings], ['inconclusive', []]);
});

test('a timeout keeps the faults that were found before it', () => {
  const { verdict, findings } = evaluate((observation) => {
    timeOut(observation);
    hostOf(observation).fileSystems[0]!.freeBytes = 0;
  });
  assert.deepEqual([verdict, findings.map(({ code }) => code)], ['unhealthy', ['DiskFull']]);
});

test('an observation from a release without functional checks is judged by its findings', () => {
  assert.deepEqual(verdictOf(healthyObservation(), []), { verdict: 'healthy', healthy: true });
});

const unread = unknown('unread', 'ssh');
const memberOf = (observation: Observation) => masterOf(observation, 'master-2').member!;
const gaps: [check: string, change: (observation: Observation) => unknown][] = [
  ['disks: not measured on master-1', (seen) => (hostOf(seen).hasUnmeasuredDisk = true)],
  ['disks: not measured on master-2', (seen) => (hostOf(seen, 'master-2').fileSystems = [])],
  ['memory: not measured on master-1', (seen) => delete hostOf(seen).memory],
  ['connections: unread', (seen) => (masterOf(seen, 'master-2').podLogs = unread)],
  [
    'connections: a probe from master-1 failed',
    (seen) => {
      hostOf(seen, 'master-0').listening = [];
      hostOf(seen).connections[0]!.failure = { kind: 'refused', error: 'refused' };
    },
  ],
  ['memory: not measured on master-2', (seen) => (hostOf(seen, 'master-2').hasUnknownPressure = true)],
  ['static pods: logs could not be read on master-1', (seen) => (programsOf(seen).hasUnreadLogs = true)],
  [
    'scheduler: its Lease shows no leader',
    (seen) => (knownValue(seen.functions!.scheduler).leaseRenewedAt = ''),
  ],
  ['etcd: unread', (seen) => (memberOf(seen).alarms = unread)],
  ['etcd members: unread', (seen) => (memberOf(seen).self = unread)],
];
for (const [check, change] of gaps)
  test(`a check does not pass without its evidence (${check})`, () =>
    assert.deepEqual(evaluate(change).checks, [check]));

for (const [program, operation, verdict] of [
  ['kubelet', 'CreateContainer in sandbox from runtime service failed', 'healthy'],
  ['runtime', 'Container creation error', 'healthy'],
  ['kubelet', 'Failed to save checkpoint', 'unhealthy'],
] as const)
  test(`a read-only path in "${operation}" leaves the cluster ${verdict}`, () => {
    assert.equal(
      evaluate((seen) => logError(seen, program, `${operation}: read-only file system`)).verdict,
      verdict,
    );
  });

for (const [platformName, severity] of [
  ['openshift', 'info'],
  ['kubeadm', 'warning'],
] as const)
  test(`a denial in kube-system has the severity ${severity} on ${platformName}`, () => {
    const { findings } = evaluate((seen) => {
      seen.platformName = platformName;
      hostOf(seen).admission[1]!.outcome = 'denied';
    });
    assert.equal(findings.find(({ code }) => code === 'PodsDenied')?.severity, severity);
  });

for (const [failing, severity] of [
  ['etcd', 'critical'],
  ['informer-sync', 'warning'],
] as const)
  test(`an API server that fails its ${failing} check is ${severity}, and precedes an expiring certificate`, () => {
    const { findings } = evaluate((seen) => {
      const master = masterOf(seen, 'master-1');
      master.apiServer = known({ healthy: false, detail: '500' }, 'ssh');
      for (const pod of knownValue(master.mirrorPods)) pod.statusTime = seen.at;
      hostOf(seen).failingReadyChecks = [failing];
      const inDays = (days: number) => new Date(Date.parse(seen.at) + days * 86_400_000).toISOString();
      hostOf(seen).certificates = [
        {
          name: 'apiserver.crt',
          role: 'apiserver',
          signedBy: 'local CA',
          validity: { notBefore: inDays(-346), notAfter: inDays(19) },
        },
      ];
    });
    assert.deepEqual(
      findings.map((one) => `${one.code} ${one.severity}`),
      [`ApiServerUnhealthy ${severity}`, 'ControlPlaneCertificatesExpiring warning'],
    );
  });

test('a failed connection to a custom port is attributed to the API server', () => {
  const { findings } = evaluate((seen) => {
    Object.assign(hostOf(seen, 'master-0'), { ports: { 443: 'API server' }, listening: [443] });
    hostOf(seen).connections = [
      { to: 'master-0', port: 443, failure: { kind: 'refused', error: 'refused' } },
    ];
  });
  assert.match(findings[0]?.sentence ?? '', /port 443 \(API server\)/);
});

/** The paths of all readings in an observation. */
function readingsIn(value: unknown, path: string[] = []): string[][] {
  if (typeof value !== 'object' || value === null) return [];
  if ('known' in value) return [path];
  return Object.entries(value).flatMap(([key, child]) => readingsIn(child, [...path, key]));
}

test('no finding is about a reading that timed out, whichever it is', () => {
  const paths = readingsIn(forDiagnosis(healthyObservation()));
  assert.ok(paths.length > 30);
  for (const path of paths) {
    const { findings } = evaluate((observation) => {
      const parent = path.slice(0, -1).reduce((value: object, key) => Reflect.get(value, key), observation);
      Reflect.set(parent, path.at(-1)!, unknown('too late', 'ssh', undefined, { reason: 'TimedOut' }));
    });
    assert.doesNotMatch(JSON.stringify(findings), /too late/, path.join('.'));
  }
});
