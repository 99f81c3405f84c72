import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseConfiguration } from '../../../../activities/cluster/host/parse-configuration.ts';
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
