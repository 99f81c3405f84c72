import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkRepair } from '../../../activities/scripted/repair-activities.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { healthyMembers } from '../../../activities/simulator/observations/etcd.ts';
import type { FileChange } from '../../../domain/cluster/host/changes.ts';
import { diffLines } from '../../../domain/pages/plan-text.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import { defaultPolicy } from '../../../domain/run/policy/policy.ts';
import { checkMayChange } from '../../../domain/run/scripted/conditions.ts';
import type { ScriptedRunbook } from '../../../domain/run/scripted/runbook.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { configurationRepair as repair } from '../../../domain/runbooks/configuration-repair/runbook.ts';
import { configurationRollback as rollback } from '../../../domain/runbooks/configuration-rollback/runbook.ts';
import { digestOf } from '../../../lib/digest.ts';
import { knownValue } from '../../support/etcd/observations.ts';
import { type BreakableMaster, diagnoseOutage, observeOutage } from '../../support/faults/outage.ts';
import { secondsAfter, unreachableBySsh } from '../../support/observations.ts';

type Break = (on: BreakableMaster) => unknown;

const api = 'kube-apiserver';
const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const flags = '/var/lib/kubelet/kubeadm-flags.env';

const all =
  (...changes: Break[]): Break =>
  (on) =>
    changes.map((change) => change(on));
const healthy = all();
const disabled: Break = (on) => on.stop('kubelet', 'disabled');
const swap: Break = (on) => on.fail('kubelet', 'running with swap on is not supported');
const unmounted: Break = (on) => on.exit(api, 'open /etc/audit.yaml: no such file or directory');
const missingFile: Break = (on) => on.exit(api, 'open /pki/ca.crt: no such file or directory');
const renamed: Break = (on) => Object.assign(on.config, { nodeName: 'ip-7', files: { [flags]: 'f1' } });
const oneOfFive: Break = ({ observation }) => {
  const unlisted = healthyMembers([0, 1, 2, 3, 4].map((index) => `master-${index}`)).slice(3);
  for (const { member } of observation.masters) knownValue(member!.members).push(...unlisted);
};
const unresolved =
  (port: number): Break =>
  (on) =>
    on.disconnect(`https://k8s-api:${port}`, 'dial tcp: lookup k8s-api: no such host');
const rejects =
  (flag: string, error = `unknown flag: ${flag}`): Break =>
  (on) => {
    on.config.kubelet.flags = [{ flag, file: flags }];
    on.config.files = { [flags]: 'f1' };
    on.fail('kubelet', error);
  };
const leaderlessFor =
  (seconds: number): Break =>
  ({ container, host, observation: { at, functions } }) => {
    host.units.kubelet.startedAt = secondsAfter(at, -seconds);
    container('kube-scheduler').startedAt = secondsAfter(at, -seconds);
    knownValue(functions!.scheduler).leaseRenewedAt = secondsAfter(at, -120);
  };
const fileChange = (file: Partial<FileChange>): FileChange => ({
  path: manifest,
  readBy: [api],
  role: 'manifest',
  change: 'modified',
  sha256: 'bad',
  isSymbolicLink: false,
  diff: ['-old', '+new'],
  baseline: { origin: 'record', sha256: 'good', copy: '/copy' },
  ...file,
});
const changed =
  (...files: Partial<FileChange>[]): Break =>
  (on) => {
    const facts = { versions: {} };
    on.host.changes = {
      record: { state: 'present', generation: '1', at: on.observation.at, facts },
      current: facts,
      packages: [],
      files: files.map(fileChange),
    };
  };
const chosen = (...changes: Break[]) => chooseRunbook(diagnoseOutage(all(...changes)))?.runbook.name;

function decide(runbook: ScriptedRunbook, masters: Break[], policy = defaultPolicy) {
  const { observation } = observeOutage(...masters);
  const request = { cluster: observation.cluster, requester: 'ada', reason: 'test' };
  return decideRunbook(
    runbook,
    { observation, request, policy, runId: 'r1', scripts: scriptHashes(), now: observation.at } as never,
    digestOf,
  );
}

function planned(runbook: ScriptedRunbook, ...masters: Break[]) {
  const verdict = decide(runbook, masters);
  assert.equal(verdict.kind, 'proceed', verdict.because);
  return verdict;
}

const digest = (change: Partial<FileChange>) => planned(rollback, all(unmounted, changed(change))).digest;

describe('ConfigurationRepair', () => {
  it('repairs and verifies one master at a time, although another is unreachable', () => {
    const { plan } = planned(
      repair,
      disabled,
      (on) => unreachableBySsh(on.observation, 'master-1'),
      disabled,
    );
    assert.deepEqual(
      Object.keys(plan.pins.actions),
      ['master-0', 'master-2'].flatMap((node) =>
        ['start-units', 'control-plane', 'check-changes'].map((id) => `${id}-${node}`),
      ),
    );
    assert.deepEqual(plan.pins.actions['start-units-master-0']!.args, ['kubelet', 'enable']);
    assert.deepEqual(Object.keys(plan.pins.scripts), ['start-units.sh', 'check-changes.sh']);
  });

  it('also enables a unit that another correction starts', () => {
    const { plan } = planned(
      repair,
      all(rejects('--network-plugin'), (on) => (on.config.kubelet.unitFile = 'disabled')),
    );
    assert.deepEqual(plan.pins.actions['start-units-master-0']!.args, ['kubelet', 'enable']);
  });

  it('removes flags that releases have dropped', () => {
    for (const flag of [
      'container-runtime',
      'network-plugin',
      'cni-conf-dir',
      'cni-bin-dir',
      'log-dir',
      'cloud-config',
      'dynamic-config-dir',
      'pod-infra-container-image',
    ])
      assert.equal(chosen(rejects(`--${flag}`)), repair.name, flag);
  });

  it('keeps a misspelled flag, and a flag with a wrong value', () => {
    for (const flag of ['hostname-overide', 'tls-min-verison', 'tls-cipher-suite', 'rotate-certificate'])
      assert.equal(chosen(rejects(`--${flag}`)), undefined, flag);
    assert.equal(chosen(rejects('--max-pods', 'invalid argument "x" for "--max-pods" flag')), undefined);
  });

  it('removes every flag that this kubelet has dropped, although it names only the first', () => {
    const upgraded = all(rejects('--network-plugin'), changed(), (on) => {
      on.host.changes!.current = { versions: { kubelet: 'v1.34.3' } };
      for (const flag of ['--container-runtime', '--pod-infra-container-image', '--node-ip'])
        on.config.kubelet.flags!.push({ flag, file: flags });
    });
    const { args } = planned(repair, upgraded).plan.pins.actions['remove-flag-master-0']!;
    assert.equal(args![1], '--network-plugin,--container-runtime');
  });

  it('adds every missing volume', () => {
    const programs = ['kube-controller-manager', 'kube-scheduler'] as const;
    const { plan } = planned(repair, (on) => {
      for (const program of programs) {
        const { path, settings } = on.manifest(program);
        settings!.paths = [{ ...on.manifest(api).settings!.paths[0]!, path: `/etc/${program}.yaml` }];
        on.config.files = { ...on.config.files, [path]: 'hash' };
        on.exit(program, `open /etc/${program}.yaml: no such file or directory`);
      }
    });
    assert.deepEqual(plan.pins.actions['mount-file-master-0']!.args!.slice(1, 3), [
      programs.map((name) => `/etc/kubernetes/manifests/${name}.yaml=/etc/${name}.yaml`).join(),
      programs.join(' '),
    ]);
  });

  it('mounts no key that would encrypt or sign data, and no log', () => {
    assert.equal(chosen(unmounted), repair.name);
    for (const flag of ['--encryption-provider-config', '--service-account-key-file', '--audit-log-path'])
      assert.equal(
        chosen(unmounted, (on) => (on.manifest(api).settings!.paths[0]!.flag = flag)),
        undefined,
        flag,
      );
  });

  it("never maps a load balancer's name to a master", () => {
    assert.equal(chosen(unresolved(6443)), repair.name);
    assert.equal(chosen(unresolved(8443)), undefined);
    assert.equal(decide(repair, [unresolved(6443), healthy, healthy]).kind, 'refuse');
  });

  it("restarts a renamed master's pods only while the other masters serve", () => {
    assert.equal(planned(repair, renamed, renamed, renamed).plan.steps.length, 9);
    const { because } = decide(repair, [renamed, (on) => on.exit('etcd', 'panic'), healthy]);
    assert.match(because, /on master-1 is not healthy/);
  });

  it('restarts no serving member if the inventory has only three of five', () =>
    assert.match(decide(repair, [renamed, healthy, oneOfFive]).because, /etcd has 5 voters/));

  it('never starts a kubelet that would create an empty etcd cluster', () => {
    assert.notEqual(
      chosen(disabled, (on) => (knownValue(on.master.kubelet).etcdWouldStartEmpty = true)),
      repair.name,
    );
  });

  const refusals: [RegExp, Break][] = [
    [/env is a symbolic link/, (on) => (on.config.files = { [flags]: 'link' })],
    [/env could not be read/, (on) => (on.config.files = {})],
    [/disk space/, (on) => (knownValue(on.master.kubelet).disk.freeBytes = 0)],
  ];
  for (const [pattern, change] of refusals)
    it(`refuses with ${pattern}`, () =>
      assert.match(decide(repair, [all(rejects('--network-plugin'), change)]).because, pattern));

  it('refuses access through pods', () =>
    assert.match(decide(repair, [disabled], { ...defaultPolicy, usesPods: true }).because, /through pods/));
});

describe('ConfigurationRollback', () => {
  it('restores only what explains the failure, and shows the reverse of the edit', () => {
    const others: Partial<FileChange>[] = [
      { path: flags, readBy: ['kubelet'], role: 'environment' },
      { path: '/pki/apiserver.crt', role: 'credential' },
      { path: '/etc/audit.yaml', role: 'configuration', change: 'added' },
    ];
    for (const failure of [
      missingFile,
      (on) => on.exit(api, 'an error that cpr has never seen'),
    ] satisfies Break[]) {
      const { plan } = planned(rollback, all(failure, changed({}, ...others)));
      assert.deepEqual(plan.pins.actions['restore-master-0']!.args, [api, manifest, 'bad', '/copy', 'good']);
      assert.deepEqual(diffLines(plan), [`${manifest} on master-0`, '-new', '+old']);
    }
  });

  it('says that the API server restarts with etcd', () => {
    const file = { path: '/etc/kubernetes/manifests/etcd.yaml', readBy: ['etcd' as const] };
    const { plan } = planned(
      rollback,
      all((on) => on.exit('etcd', 'flag provided but not defined: -x'), changed(file)),
    );
    assert.match(JSON.stringify(plan), /Restarts the kubelet, etcd,? and the API server/);
  });

  it('needs a new approval after another edit, but not as time passes', () => {
    assert.notEqual(digest({}), digest({ sha256: 'other' }));
    assert.equal(digest({}), digest({ at: '2026-01-01T00:00:00Z' }));
  });

  it('is not offered if the binary or the boot state changed instead of the file', () => {
    const unrelated = changed({
      path: '/var/lib/kubelet/config.yaml',
      readBy: ['kubelet'],
      role: 'configuration',
    });
    assert.equal(chosen(rejects('--network-plugin'), unrelated), repair.name);
    assert.equal(chosen(swap, unrelated), repair.name);
    assert.equal(
      chosen(rejects('--network-plugin'), changed({ path: flags, readBy: ['kubelet'] })),
      rollback.name,
    );
  });

  it('is not offered for an edit that no program fails with, or from a copy that is not known to be good', () => {
    assert.equal(chosen(changed({})), undefined);
    assert.equal(
      chosen(missingFile, changed({ baseline: { origin: 'kubeadm backup', sha256: 'a', copy: '/a' } })),
      undefined,
    );
  });

  const blockers: [RegExp, Break][] = [
    [/downgrade etcd/, changed({ rollbackBlocker: 'it would downgrade etcd' })],
    [/symbolic link/, changed({ isSymbolicLink: true })],
    [/too many files/, all(changed({}), (on) => (on.host.changes!.incomplete = 'too many files'))],
    [
      /is damaged/,
      all(changed(), (on) => (on.host.changes!.record = { state: 'damaged', why: 'truncated' })),
    ],
  ];
  for (const [pattern, change] of blockers)
    it(`gives advice instead, with ${pattern}`, () => {
      assert.equal(decide(rollback, [all(missingFile, change)]).kind, 'refuse');
      assert.match(diagnoseOutage(all(missingFile, change))[0]!.fix!, pattern);
    });

  it('restarts a serving component only while the other masters are healthy', () => {
    const probe = all(changed({}), (on) => {
      on.config.listeners!.push({ port: 6443, process: api, pid: 8 });
      on.manifest(api).settings!.probes[0]!.port = 1;
    });
    planned(rollback, probe, healthy, healthy);
    assert.match(decide(rollback, [probe, disabled, healthy]).because, /can do without/);
  });
});

describe('the verification of a repair', () => {
  const action = planned(repair, rejects('--network-plugin')).plan.pins.actions['control-plane-master-0']!;
  const check = (...masters: Break[]) =>
    checkRepair(
      { cluster: 'c', runbook: repair.name, action, soakMs: 0 },
      observeOutage(...masters).observation,
    );

  it('passes on a healthy master', () =>
    assert.deepEqual([check(healthy).missing, check(healthy).remainingFault], [[], undefined]));

  it('fails while the program does, with the same error or an unknown one', () => {
    assert.match(check(rejects('--network-plugin')).missing.join(), /unknown flag/);
    assert.match(check((on) => on.fail('kubelet', 'something else')).missing.join(), /something else/);
  });

  it('waits for a restarted scheduler to become the leader, but only for a minute', () => {
    assert.match(check(leaderlessFor(5)).missing.join(), /the scheduler is down/);
    assert.deepEqual(check(leaderlessFor(90)).missing, []);
  });

  it('names a fault that the repaired one was hiding', () => {
    assert.match(check(swap).remainingFault!, /swap is on/);
    assert.match(check(missingFile).remainingFault!, /needs a missing file/);
  });

  it('concludes nothing from an unreachable master', () =>
    assert.equal(check((on) => unreachableBySsh(on.observation, 'master-0')).isUnobserved, true));
});

it('a custom runbook changes no master if the inventory has only three of five', () => {
  const reasons = [healthy, oneOfFive].map((change) => {
    const { observation } = observeOutage(healthy, healthy, change);
    return checkMayChange(observation.masters[0]!, observation)?.because;
  });
  assert.deepEqual(reasons, [undefined, 'etcd has 5 voters, but the inventory lists 3']);
});
