import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { healthyMembers } from '../../../../activities/simulator/observations/etcd.ts';
import { defaultPolicy } from '../../../../domain/run/policy/policy.ts';
import { checkMayChange } from '../../../../domain/run/scripted/conditions.ts';
import { configurationRepair as repair } from '../../../../domain/runbooks/configuration-repair/runbook.ts';
import { knownValue } from '../../../support/etcd/observations.ts';
import { observeOutage } from '../../../support/faults/outage.ts';
import { unreachableBySsh } from '../../../support/observations.ts';
import {
  all,
  api,
  type Break,
  changed,
  chosen,
  decide,
  disabled,
  flags,
  healthy,
  planned,
  rejects,
  unmounted,
} from './outages.ts';

const renamed: Break = (on) => Object.assign(on.config, { nodeName: 'ip-7', files: { [flags]: 'f1' } });
const oneOfFive: Break = ({ observation }) => {
  const unlisted = healthyMembers([0, 1, 2, 3, 4].map((index) => `master-${index}`)).slice(3);
  for (const { member } of observation.masters) knownValue(member!.members).push(...unlisted);
};
const unresolved =
  (port: number): Break =>
  (on) =>
    on.disconnect(`https://k8s-api:${port}`, 'dial tcp: lookup k8s-api: no such host');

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

it('a custom runbook changes no master if the inventory has only three of five', () => {
  const reasons = [healthy, oneOfFive].map((change) => {
    const { observation } = observeOutage(healthy, healthy, change);
    return checkMayChange(observation.masters[0]!, observation)?.because;
  });
  assert.deepEqual(reasons, [undefined, 'etcd has 5 voters, but the inventory lists 3']);
});
