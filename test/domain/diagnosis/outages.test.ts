import assert from 'node:assert/strict';
import { test } from 'node:test';
import { components } from '../../../domain/cluster/host/programs.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { isCause, isCausedBy } from '../../../domain/diagnosis/causes/causes.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { headlineOf, nameOf } from '../../../domain/diagnosis/finding.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { knownValue } from '../../support/etcd/observations.ts';
import { type BreakableMaster, diagnoseOutage, observeOutage } from '../../support/faults/outage.ts';
import {
  healthyObservation,
  observedAt,
  secondsAfter,
  unreachableBySsh,
} from '../../support/observations.ts';

type Change = (master: BreakableMaster) => unknown;

const healthy: Change = () => {};
const rebooted: Change = (on) => on.reboot();
const stopped: Change = (on) => on.stop('kubelet', 'disabled');
const stoppedOnce: Change = (on) => on.stop('kubelet', 'enabled');
const masked: Change = (on) => on.stop('kubelet', 'masked');
const crashing =
  (error: string): Change =>
  (on) =>
    on.exit('kube-apiserver', error);
const panicking: Change = (on) => on.exit('etcd', 'panic: page 3 already freed');
const corrupt: Change = (on) => {
  panicking(on);
  on.isCorrupt = true;
};
const reset: Change = (on) => {
  stopped(on);
  Object.assign(on.config, { manifests: [], hasState: false });
};
const diskFull: Change = (on) => {
  on.host.fileSystems[0]!.freeBytes = 0;
  on.exit('etcd', 'no space left on device');
};
const tinyLimit: Change = (on) => {
  on.reboot();
  on.manifest('etcd').settings!.memoryLimit = '4Mi';
  on.log('kubelet', 'Failed to create sandbox for pod: init was OOM-killed pod="kube-system/etcd-master-0"');
};
const moved: Change = (on) => {
  on.config.addresses = ['10.0.0.21'];
  on.config.interfaces = on.config.addresses.map((address) => ({ name: 'eth0', address, prefixLength: 24 }));
  on.exit('etcd', 'bind: cannot assign requested address');
};
const newKey: Change = (on) =>
  unreachableBySsh(on.observation, on.master.name, 'Host key verification failed.');
const renamed: Change = ({ master }) =>
  (master.kubelet = unknown('it is a', '', 'PreconditionFailed', { reason: 'WrongNodeName', found: 'a' }));
/** Every component works, in a pod with the new name. Only the pods from before the reboot are listed. */
const rebootedAsAnother: Change = (on) => {
  on.config.nodeName = `${on.master.name}.example.test`;
  for (const component of components)
    Object.assign(on.container(component), {
      running: false,
      lastExit: { code: 255, reason: 'Unknown', at: observedAt },
    });
};
const bootingAsAnother: Change = (on) => {
  on.reboot();
  rebootedAsAnother(on);
  on.config.files = { '/var/lib/kubelet/kubeadm-flags.env': 'f1' };
};
const failingAsAnother: Change = (on) => {
  rebootedAsAnother(on);
  on.host.health['kube-scheduler'] = { healthy: false, detail: 'connection refused' };
};
const unreadyFor =
  (seconds: number): Change =>
  (on) => {
    const pod = knownValue(on.master.mirrorPods).find(({ name }) => name.startsWith('kube-apiserver'))!;
    Object.assign(pod, { ready: false, statusTime: secondsAfter(observedAt, -seconds) });
  };
const restartedAfter =
  (status: number): Change =>
  (on) => {
    Object.assign(on.container('etcd'), {
      restarts: 4,
      lastExit: { code: 0, reason: 'Completed', at: observedAt },
    });
    const message = `Liveness probe failed: HTTP probe failed with statuscode: ${status}`;
    const event = { object: 'Pod kube-system/etcd-master-0', reason: 'Unhealthy', count: 9 };
    on.observation.functions!.events = known([{ ...event, message, lastAt: observedAt }], '');
  };

const cases: [when: string, masters: Change[], causes: string, runbook?: string][] = [
  ['swap, unmounted files and cgroup settings cause no error', [healthy], ''],
  ['the disk of the only master is full', [diskFull], 'DiskFull on master-0'],
  ['a sandbox exceeds the memory limit', [tinyLimit], 'StaticPodMisconfigured on master-0'],
  ['etcd has not been started yet', [rebooted], 'EtcdQuorumLost'],
  ['etcd crashes for an unknown reason', [panicking], 'EtcdQuorumLost'],
  [
    'one kubelet is disabled',
    [stopped, healthy, healthy],
    'KubeletStopped on master-0',
    'ConfigurationRepair',
  ],
  ['one kubelet is stopped', [stoppedOnce, healthy, healthy], 'KubeletStopped on master-0', 'KubeletRestart'],
  ['one kubelet is masked', [masked, healthy, healthy], 'KubeletStopped on master-0'],
  ['all kubelets are stopped', [stopped, stopped, stopped], 'KubeletStopped', 'ConfigurationRepair'],
  [
    'two kubelets are stopped',
    [stoppedOnce, stoppedOnce, healthy],
    'KubeletStopped on master-0, KubeletStopped on master-1',
    'ConfigurationRepair',
  ],
  [
    'starting a kubelet would restore quorum',
    [stopped, corrupt, healthy],
    'KubeletStopped on master-0',
    'ConfigurationRepair',
  ],
  [
    'the restore needs a kubelet that is stopped',
    [stopped, panicking, panicking],
    'EtcdQuorumLost, KubeletStopped on master-0',
    'ConfigurationRepair',
  ],
  ['two members are corrupt', [corrupt, corrupt, healthy], 'EtcdDataUnreadable', 'EtcdQuorumRestore'],
  ['the only master was reset', [reset], 'MasterReset'],
  ['one master was reset', [reset, healthy, healthy], 'MasterReset on master-0', 'MasterReplacement'],
  [
    'two masters were reset',
    [reset, reset, healthy],
    'EtcdDataUnreadable, MasterReset on master-0, MasterReset on master-1',
    'EtcdQuorumRestore',
  ],
  [
    'one master has a new address',
    [moved, healthy, healthy],
    'EtcdMemberAddressChanged on master-0',
    'AddressChange',
  ],
  [
    'the only master is booting under another name',
    [bootingAsAnother],
    'NodeNameChanged on master-0',
    'ConfigurationRepair',
  ],
  [
    'all masters are booting under other names',
    [bootingAsAnother, bootingAsAnother, bootingAsAnother],
    'NodeNameChanged on master-0, NodeNameChanged on master-1, NodeNameChanged on master-2',
    'ConfigurationRepair',
  ],
  [
    'one member is corrupt, and another master is booting under another name',
    [corrupt, bootingAsAnother, healthy],
    'NodeNameChanged on master-1',
    'ConfigurationRepair',
  ],
  ['a host key changed', [newKey, healthy, healthy], 'HostKeyRejected on master-0'],
  ['a hostname changed', [renamed], 'NodeNameChanged on master-0'],
  ['a pod stays unready', [unreadyFor(300)], 'StaticPodFailing on master-0'],
  ['a pod has just become unready', [unreadyFor(10)], ''],
  ['a liveness probe has a wrong path', [restartedAfter(403)], 'StaticPodFailing on master-0'],
  ['a liveness probe failed in an earlier outage', [restartedAfter(503)], ''],
];

for (const [when, masters, causes, runbook] of cases)
  test(`${causes || 'no fault'} when ${when}`, () => {
    const found = diagnoseOutage(...masters);
    assert.equal(found.filter(isCause).map(nameOf).join(', '), causes);
    assert.equal(chooseRunbook(found)?.runbook.name, runbook);
  });

for (const [when, masters, , runbook] of cases) {
  const { observation, etcd } = observeOutage(...masters);
  if (observation.api.known) continue;
  test(`an API server that still reports its version does not change the runbook when ${when}`, () => {
    const { api } = healthyObservation();
    const found = diagnose({ ...observation, api }, known({ runs: [], leaseWatched: false }, ''), etcd);
    assert.equal(chooseRunbook(found)?.runbook.name, runbook);
  });
}

test('the pods of a former hostname do not count as failed components', () => {
  const found = diagnoseOutage(rebootedAsAnother, rebootedAsAnother, rebootedAsAnother);
  assert.deepEqual([...new Set(found.map(({ code }) => code))], ['NodeNameChanged']);
});

test('a component that fails its health check under a new hostname is still reported', () => {
  const found = diagnoseOutage(failingAsAnother, failingAsAnother, failingAsAnother).find(
    ({ code }) => code === 'SchedulerDown',
  );
  assert.match(found?.sentence ?? '', /health check/);
});

test('a crash is still reported if the hostname has changed under a running kubelet', () => {
  const found = diagnoseOutage((on) => {
    on.config.nodeName = 'ip-7';
    on.exit('kube-scheduler', 'invalid profile');
  });
  assert.match(JSON.stringify(found), /invalid profile/);
});

test('an unfamiliar error is one finding only if every master has the same one', () => {
  const [first, ...effects] = diagnoseOutage(crashing('a'), crashing('a'), crashing('a'));
  assert.deepEqual([first?.code, first?.node], ['ApiServerUnhealthy', undefined]);
  assert.match(headlineOf(first!), /every master.*crash-looping/);
  assert.deepEqual(
    effects.map((one) => isCausedBy(one, first!)),
    [true],
  );
  assert.equal(diagnoseOutage(crashing('a'), crashing('a'), crashing('b')).filter(isCause).length, 3);
});

test('the advice never starts a kubelet that would start an empty etcd', () => {
  const found = diagnoseOutage((on) => {
    stopped(on);
    knownValue(on.master.kubelet).etcdWouldStartEmpty = true;
  }).find(({ code }) => code === 'KubeletStopped');
  assert.match(found?.fix ?? '', /^Do not start/);
  assert.doesNotMatch(String(found?.commands), /start|enable/);
});

const unresolved: Change = (on) => {
  const api = knownValue(on.observation.api);
  Object.assign(api, {
    server: 'https://k8s-api:6443',
    through: { master: 'master-0', because: 'EAI_AGAIN' },
  });
  on.log('kube-scheduler', 'dial tcp: lookup k8s-api on 10.0.0.2:53: no such host');
};
const slowWebhook: Change = (on) => {
  for (const probe of on.host.admission) probe.outcome = 'timed out';
  on.log('kube-apiserver', 'Failed calling webhook, failing open a.test: failed calling webhook "a.test"');
  on.log('kube-scheduler', 'Failed to update lock: context deadline exceeded');
};
const noSandboxImage: Change = (on) => {
  on.reboot();
  on.log(
    'kubelet',
    'Failed to create sandbox for pod: failed to get sandbox image "pause:3" pod="kube-system/etcd-master-0"',
  );
};
const explained: [code: string, sentence: RegExp, Change][] = [
  ['ApiEndpointDown', /resolve k8s-api/, unresolved],
  ['AdmissionFailing', /a\.test .*respond/, slowWebhook],
  ['ContainerRuntimeFailing', /image pause:3/, noSandboxImage],
  [
    'ContainerRuntimeFailing',
    /metadata database/,
    (on) => on.fail('runtime', 'panic: assertion failed: Page expected to be: 160'),
  ],
];

for (const [code, sentence, change] of explained)
  test(`${code} (${sentence.source}) is the only cause of an idle scheduler`, () => {
    const causes = diagnoseOutage((on) => {
      knownValue(on.observation.functions!.scheduler).leaseRenewedAt = secondsAfter(observedAt, -300);
      change(on);
    }).filter(isCause);
    assert.deepEqual(
      causes.map((one) => one.code),
      [code],
    );
    assert.match(causes[0]!.sentence, sentence);
  });
