import assert from 'node:assert/strict';
import { it } from 'node:test';
import { redactedDiff } from '../../../../../activities/cluster/host/changes/diff.ts';
import { parsePackages } from '../../../../../activities/cluster/host/changes/packages.ts';
import { redactSetting } from '../../../../../activities/cluster/host/changes/redact-setting.ts';

it('shows ordinary settings', () => {
  const lines = [
    '    - --enable-admission-plugins=NodeRestriction,PodSecurityPolicy',
    '- --authorization-mode=Node,RBAC',
    '- --feature-gates=A=true,B=false',
    '- --etcd-keyfile=/etc/kubernetes/pki/a.key',
    '- --anonymous-auth=false',
    '- --no-such-flag',
    '# - --v=2',
    '- --etcd-servers=https://127.0.0.1:2380',
    '- --initial-cluster=a=https://10.0.0.1:2380,b=https://10.0.0.2:2380',
    'image: registry.k8s.io/etcd:3.5.21-0',
    'memory: 64Mi',
    '- name: audit',
    'x509:',
    'disabled_plugins = ["cri"]',
    'SystemdCgroup = false',
    'cgroupDriver: cgroupfs',
    '[plugins."io.containerd.grpc.v1.cri"]',
    '[Service]',
    'ExecStart=',
    'ExecStart=/usr/bin/kubelet $KUBELET_ARGS --v 2',
    'Environment="KUBELET_EXTRA_ARGS=--node-ip=10.0.0.1 --container-runtime=remote"',
  ];
  assert.deepEqual(lines.map(redactSetting), lines);
});

it('hides every value that is not known to be harmless', () => {
  const lines = [
    '- --other=hunter',
    '--other hunter',
    '- hunter',
    'hunter',
    'hunter==',
    '"hunter=",',
    'user:hunter',
    '# the password is hunter',
    'value: 4242',
    '4242',
    'password = "4242"',
    'password = "/hunter"',
    'password: a --hunter',
    'password: hunter: 1',
    'auth = "hunter="',
    '- {name: A, value: hunter}',
    '{"name":"A","value":"hunter"}',
    'Environment="HTTPS_PROXY=http://me:hunter@proxy:3128"',
    'Environment=MODE=a X=hunter',
    'url: https://example.com/hooks/hunter',
    'url: https://example.com?k=hunter',
    'image: me:hunter@registry/a',
    'name: a # hunter',
    '--mode=a --token hunter',
    '--mode=a -p hunter',
    'ExecStartPre=/bin/login -p hunter',
    '["hunter"]',
    'Authorization = ["Basic hunter"]',
  ];
  assert.deepEqual(
    lines.map(redactSetting).filter((line) => /hunter|4242/.test(line)),
    [],
  );
});

it('shows a changed secret, indentation and a single flag', () => {
  assert.deepEqual(redactedDiff('a: 1\ntoken: x\nb: 2\n  c: 3\n', 'a: 1\ntoken: y\nb: 2\n\tc: 3\n'), [
    '-token: [redacted]',
    '+token: [redacted]',
    '-  c: 3',
    String.raw`+\tc: 3`,
  ]);
  assert.deepEqual(redactedDiff('KUBELET_ARGS="--a=1"', 'KUBELET_ARGS="--b=2 --a=1 --c"'), [
    '+--b=2',
    '+--c',
  ]);
});

it('keeps the new lines when a long file is replaced', () => {
  assert.deepEqual(redactedDiff('a: 1\n'.repeat(100), 'b: 2')?.slice(19), [
    '-a: 1',
    '+b: 2',
    '-… and 80 more',
  ]);
});

it('reads the logs of dpkg and dnf', () => {
  const log = [
    '2020-01-01 00:00:00 install kubelet:amd64 <none> 1.32.0-1.1',
    '2025-03-01 06:00:00 upgrade kubelet:amd64 1.32.0-1.1 1.33.1-1.1',
    '2025-03-02T06:00:00+0200 SUBDEBUG Upgrade: cri-o-1.33.1-1.el9.x86_64',
    '2025-03-02T06:00:01+0200 SUBDEBUG Upgraded: cri-o-1.32.0-1.el9.x86_64',
    'not a line',
  ];
  assert.deepEqual(parsePackages(log.join('\n'), '+01:00', Date.parse('2025-01-01')), [
    { name: 'kubelet', at: '2025-03-01T05:00:00.000Z', from: '1.32.0-1.1', to: '1.33.1-1.1' },
    { name: 'cri-o', at: '2025-03-02T04:00:00.000Z', from: '1.32.0-1.el9', to: '1.33.1-1.el9' },
  ]);
});
