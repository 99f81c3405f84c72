import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Misconfiguration } from '../../../domain/cluster/host/configuration.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { isCause } from '../../../domain/diagnosis/causes/causes.ts';
import { suspectsOf } from '../../../domain/diagnosis/differences/suspects.ts';
import { headlineOf } from '../../../domain/diagnosis/finding.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { knownValue } from '../../support/etcd/observations.ts';
import { type BreakableMaster, diagnoseOutage } from '../../support/faults/outage.ts';

const api = 'kube-apiserver';
const timeout = 'Error creating leases: error creating storage factory: context deadline exceeded';

/** The pattern matches the cause's sentence, first error and commands. */
const cases: Record<
  Exclude<Misconfiguration['kind'], 'storage-damaged'>,
  [RegExp, (master: BreakableMaster) => unknown]
> = {
  'unit-stopped': [/systemctl start containerd/, (on) => on.stop('runtime', 'enabled')],
  'unit-disabled': [/disabled.*enable --now kubelet/, (on) => on.stop('kubelet', 'disabled')],
  'unit-masked': [/unmask containerd/, (on) => on.stop('runtime', 'masked')],
  'swap-enabled': [/swap\.img/, (on) => on.fail('kubelet', 'running with swap on is not supported')],
  'unit-flag-rejected': [/kubeadm-flags/, (on) => on.fail('kubelet', 'unknown flag: --container-runtime')],
  'unit-gate-unknown': [/gate Old/, (on) => on.fail('kubelet', 'unrecognized feature gate: Old')],
  'gate-unknown': [/yaml sets Old/, (on) => on.exit(api, 'command failed: unrecognized feature gate: Old')],
  'resolv-conf-missing': [
    /resolvConf, .run.systemd/,
    (on) => {
      on.reboot();
      on.log(
        'kubelet',
        'Failed to generate sandbox config for pod: open /run/systemd/resolve/resolv.conf: no such file or directory',
      );
    },
  ],
  'node-name-changed': [
    /master-0 .*to ip-7/,
    (on) =>
      Object.assign(on.config, { nodeName: 'ip-7', files: { '/var/lib/kubelet/kubeadm-flags.env': 'f1' } }),
  ],
  'checkpoint-rejected': [
    /cpu_manager_state is damaged/,
    (on) => {
      on.config.files = { '/data/cpu_manager_state': 'c1' };
      on.fail(
        'kubelet',
        'please drain this node and delete the CPU manager checkpoint file "/data/cpu_manager_state"',
      );
    },
  ],
  'endpoint-unresolved': [
    /cannot resolve k8s-api/,
    (on) => on.disconnect('https://k8s-api:6443', 'dial tcp: lookup k8s-api: no such host'),
  ],
  'server-changed': [
    /kubelet\.conf .*https:..k8s-api:6553/,
    (on) => {
      on.disconnect('https://k8s-api:6553', 'connection refused');
      const file = {
        path: '/etc/kubernetes/kubelet.conf',
        sha256: 'k1',
        isSymbolicLink: false,
        diff: ['+server'],
      };
      on.host.changes = {
        record: { state: 'absent' },
        current: { versions: {} },
        packages: [],
        files: [{ ...file, role: 'kubeconfig', readBy: ['kubelet'], change: 'modified' }],
      };
    },
  ],
  'encryption-key-missing': [
    /lacks their key/,
    (on) => {
      knownValue(on.master.apiServer).healthy = false;
      on.log(
        api,
        'unable to transform key "/registry/secrets/a/b": identity transformer tried to read encrypted data',
      );
    },
  ],
  'unit-config-invalid': [
    /config\.toml is invalid/,
    (on) => on.fail('runtime', 'failed to load TOML: /etc/containerd/config.toml: (2, 1): missing comma'),
  ],
  'cri-disabled': [
    /disabled_plugins/,
    (on) => {
      on.fail('kubelet', 'unknown service runtime.v1.RuntimeService');
      on.config.runtime.isCriDisabled = true;
      delete knownValue(on.master.programs!).containers;
    },
  ],
  'cgroup-driver-mismatch': [
    /kubelet .*cgroupfs.*containerd \w+ systemd/,
    (on) => {
      on.reboot();
      on.log('kubelet', 'runc create failed: expected cgroupsPath to be of format "slice:prefix:name"');
    },
  ],
  'static-pod-path': [
    /is \/etc\/pods instead/,
    (on) => {
      on.reboot();
      on.config.kubelet.staticPodPath = '/etc/pods';
    },
  ],
  'manifest-duplicated': [
    /mv -i '\/m\/old copy'/,
    (on) => {
      on.config.manifests.push({ ...on.manifest(api), path: '/m/old copy' });
      on.exit(api, 'enable-admission-plugins plugin "PodSecurityPolicy" is unknown');
    },
  ],
  'manifest-invalid': [
    /etcd\.yaml is empty/,
    (on) => {
      on.manifest('etcd').error = 'is empty';
      on.exit('etcd', 'before the reboot', { code: 0 });
    },
  ],
  'manifest-missing': [
    /kube-apiserver\.yaml is missing/,
    (on) => {
      on.config.manifests.splice(1, 1);
      on.exit(api, '', { code: 0 });
    },
  ],
  'settings-rejected': [/etcd\.yaml/, (on) => on.exit('etcd', 'tls: private key does not match public key')],
  'flag-rejected': [
    /--snapshot-cont, /,
    (on) => on.exit('etcd', 'flag provided but not defined: -snapshot-cont'),
  ],
  'path-not-mounted': [/no volume/, (on) => on.exit(api, 'open /etc/audit.yaml: no such file or directory')],
  'path-missing': [/does not exist/, (on) => on.exit(api, 'open /pki/ca.crt: no such file or directory')],
  'image-unavailable': [
    /names etcd:1.*ErrImagePull/,
    (on) => {
      on.exit('etcd', '', { code: 137 });
      on.log('kubelet', 'failed to "StartContainer" for "etcd" with ErrImagePull: failed to pull "etcd:1"');
    },
  ],
  'memory-limit': [
    /limit of 8Mi/,
    (on) => {
      on.manifest('etcd').settings!.memoryLimit = '8Mi';
      on.exit('etcd', '', { code: 137 });
    },
  ],
  'probe-port': [
    /restarted.*port 10251/,
    (on) => (on.manifest('kube-scheduler').settings!.probes[0]!.port = 10251),
  ],
  'port-in-use': [/PID 7/, (on) => on.exit(api, 'listen tcp 0.0.0.0:10259: bind: address already in use')],
  'etcd-endpoint': [
    /2479, but/,
    (on) => {
      on.manifest(api).settings!.etcdServers = ['https://127.0.0.1:2479'];
      on.exit(api, timeout);
    },
  ],
  'etcd-certificate-rejected': [
    /client\.crt.*master-0 logged/,
    (on) => {
      on.log('etcd', 'rejected connection on client endpoint: x509: certificate signed by unknown authority');
      on.exit(api, timeout);
    },
  ],
  'etcd-not-trusted': [
    /--etcd-cafile/,
    (on) => on.exit(api, `${timeout}: handshake failed: x509: certificate signed by unknown authority`),
  ],
  'address-changed': [
    /has 10\.0\.0\.21, but .* uses 10\.78\.0\.11/,
    (on) => {
      on.config.addresses = ['2001:db8::1', '10.0.0.21'];
      on.config.interfaces = on.config.addresses.map((address) => ({
        name: 'eth0',
        address,
        prefixLength: 24,
      }));
      on.exit('etcd', 'bind: cannot assign requested address');
    },
  ],
  'peer-url-stale': [
    /--peer-urls https:..10\.0\.0\.21/,
    (on) => (on.host.peerUrls = ['https://10.0.0.21:2380']),
  ],
};

const corrected = new Set([
  'node-name-changed',
  'checkpoint-rejected',
  'endpoint-unresolved',
  'path-not-mounted',
  'unit-gate-unknown',
  'gate-unknown',
  'resolv-conf-missing',
  'unit-stopped',
  'unit-disabled',
  'swap-enabled',
  'unit-flag-rejected',
  'cri-disabled',
  'cgroup-driver-mismatch',
  'manifest-duplicated',
]);

for (const [kind, [pattern, change]] of Object.entries(cases))
  test(`${kind} on a single master is the only cause, and has advice`, () => {
    const found = diagnoseOutage(change);
    const causes = found.filter(isCause);
    assert.deepEqual(
      causes.map(({ code, misconfiguration }) => misconfiguration?.kind ?? code),
      [kind],
    );
    const { sentence, errors, commands, fix } = causes[0]!;
    assert.match([sentence, errors?.[0]?.fact, commands].join(), pattern);
    const runbook = chooseRunbook(found)?.runbook.name;
    if (kind === 'address-changed') assert.equal(runbook, 'AddressChange');
    else
      assert.deepEqual(
        [runbook, Boolean(fix && commands)],
        [corrected.has(kind) ? 'ConfigurationRepair' : undefined, true],
      );
    const shown = found.map((one) => [headlineOf(one), one.sentence, one.errors?.[0]?.fact]);
    assert.doesNotMatch(shown.join(), /quorum|most |every master|before the reboot/);
  });

for (const [restarts, headline] of [
  [0, /kubelet .*restart/],
  [1, /kubelet is crash-looping/],
] as const)
  test(`a kubelet that cannot connect to a working runtime after ${restarts} restarts`, () => {
    const found = diagnoseOutage((on) => {
      on.fail('kubelet', 'dial unix /run/containerd/containerd.sock: connect: no such file or directory');
      on.host.units.kubelet.restarts = restarts;
    });
    assert.match(
      found
        .filter(isCause)
        .map((one) => headlineOf(one))
        .join(),
      headline,
    );
    assert.equal(chooseRunbook(found), undefined);
    // Otherwise a deliberate edit of the kubelet's configuration would be blamed during every boot.
    const kubelet = found.find(({ code }) => code === 'KubeletCrashLooping')!;
    assert.deepEqual(suspectsOf(kubelet, { name: kubelet.node } as never), restarts === 0 ? [] : ['kubelet']);
  });

test('a runtime without a unit is not called hung, and no restart is recommended', () => {
  const found = diagnoseOutage((on) => {
    on.stop('runtime', 'not-found');
    knownValue(on.master.kubelet).runtime = 'silent';
  });
  assert.match(found.find(isCause)!.sentence, /no unit containerd\.service/);
  assert.equal(chooseRunbook(found), undefined);
});

test("two sandboxes of one name are a fault in containerd's database", () => {
  const error = 'failed to recover state: failed to reserve sandbox name "a": name "a" is reserved for "9d"';
  const cause = diagnoseOutage((on) => on.fail('runtime', error)).find(isCause);
  assert.match(headlineOf(cause!), /database .*inconsistent/);
});

for (const [name, runbook] of [
  ['allocated_pods_state', 'ConfigurationRepair'],
  ['dra_manager_state', undefined],
] as const)
  test(`the rejected checkpoint ${name} is named, and ${runbook ? 'reset' : 'left to a person'}`, () => {
    const found = diagnoseOutage((on) => {
      on.config.files = { '/var/lib/kubelet/allocated_pods_state': 'c1' };
      on.fail('kubelet', `panic: could not restore state, delete checkpoint file "/var/lib/kubelet/${name}"`);
    });
    assert.ok(found.find(isCause)!.sentence.includes(name));
    assert.equal(chooseRunbook(found)?.runbook.name, runbook);
  });

test('the only etcd member is not called down if it responds without a leader', () => {
  const cause = diagnoseOutage((on) => {
    on.master.etcd = known({ healthy: false, detail: 'HTTP 503: {"reason":"RAFT NO LEADER"}' }, '');
  }).find(isCause);
  assert.match(cause!.sentence, /no quorum/);
});
