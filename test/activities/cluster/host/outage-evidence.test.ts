import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseConfiguration } from '../../../../activities/cluster/host/parse-configuration.ts';
import { parsePrograms } from '../../../../activities/cluster/host/parse-programs.ts';
import { parseNodeHealth } from '../../../../activities/cluster/kubelet/parse/kubelet.ts';

const timeout = '000 exit 28';
const isEtcdHealthy = (api: string, status: string) =>
  parseNodeHealth({
    'health.etcd.code': '200',
    'health.api.code': api,
    'health.api.body': 'ok',
    'member.status.code': status,
    'member.read.code': timeout,
  }).etcd.healthy;

test("etcd's health check counts unless neither cpr nor the API server gets a response", () => {
  assert.equal(isEtcdHealthy(timeout, timeout), false);
  assert.equal(isEtcdHealthy('200', timeout), true);
  assert.equal(isEtcdHealthy(timeout, '200 exit 0'), true);
});

test('an adapter is idle unless it has an address, or carries an interface that can have one', () => {
  const links = [
    'lo:',
    'eth0@if9:',
    'eth1:',
    'eno1: mtu 1500 master bond0 state UP',
    'bond0:',
    'bond0.7@bond0:',
    'docker0:',
  ];
  const configuration = parseConfiguration({
    'config.manifestDirectory': '/',
    'config.missingState': '',
    'config.links': links.map((link, index) => `${index}: ${link}`).join('\n'),
    'config.addresses': '1: eth0    inet 10.0.2.15/24\n2: eth1    inet6 fe80::1/64',
  });
  assert.deepEqual(configuration?.idleInterfaces, ['eth1', 'bond0.7']);
});

test("a crash keeps its error if the kubelet has just deleted the container's log", () => {
  const container = {
    namespace: 'kube-system',
    pod: 'p',
    name: 'kube-apiserver',
    state: '',
    created: 0,
    restarts: 4,
    exited: 'a',
  };
  const error = 'open /etc/kubernetes/tokens.csv: no such file or directory';
  const values = {
    endedAt: '1800000000.0',
    containers: JSON.stringify(container),
    'exit.0': JSON.stringify({ id: 'a', exitCode: 1 }),
    logs: [
      '==> /var/log/pods/p/kube-apiserver/5.log <==',
      `2027-01-15T08:00:00Z stderr F E0115 08:00:00.000000 1 run.go:72] "command failed" err="${error}"`,
    ].join('\n'),
  };
  assert.equal(
    parsePrograms(values, { kubelet: {}, runtime: {} } as never).containers?.[0]?.lastExit?.error,
    `command failed: ${error}`,
  );
});
