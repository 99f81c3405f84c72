import assert from 'node:assert/strict';
import { test } from 'node:test';
import { moveMaster } from '../../../activities/address-change/simulated.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { activitiesOn } from '../../../activities/simulator/activities.ts';
import { addressChangesOf } from '../../../domain/cluster/host/address-change.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import { addressChange } from '../../../domain/runbooks/address-change/runbook.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { digestOf } from '../../../lib/digest.ts';
import { healthyEtcd } from '../../activities/simulator/etcd/state.ts';
import { decisionOn } from '../../support/decisions.ts';
import { hostOf } from '../../support/hosts.ts';
import { kubeletOf, masterOf, observedAt, unreachableBySsh } from '../../support/observations.ts';

const node = 'master-1';

function observeMoved(nodes = [node]): Promise<Observation> {
  const [cluster, now] = [healthyEtcd('lab'), new Date(observedAt)];
  for (const name of nodes) moveMaster(cluster, name, now);
  return activitiesOn(cluster, () => now).observeControlPlane({ cluster: 'lab', withHosts: true });
}

const decide = (seen: Observation) =>
  decideRunbook(addressChange, { ...decisionOn(seen), scripts: scriptHashes() }, digestOf);
const findingsOf = (seen: Observation) => diagnose(seen, known({ runs: [], leaseWatched: false }, ''));

function setInterfaces(seen: Observation, list: string) {
  const interfaces = list.split(', ').map((entry) => {
    const [name = '', address = '', length] = entry.split(/[ /]/);
    return { name, address, prefixLength: Number(length) };
  });
  return Object.assign(hostOf(seen, node).configuration!, {
    interfaces,
    idleInterfaces: [] as string[],
    addresses: interfaces.map(({ address }) => address),
  });
}

const layouts: [old: string, interfaces: string, expected: string, nodeIp?: string][] = [
  ['10.0.0.5', 'eth0 10.0.2.15/24, eth1 10.0.1.9/23', '10.0.1.9'],
  ['10.0.0.5', 'eth0 10.0.0.100/32, eth0 10.0.0.9/24', '10.0.0.9'],
  ['10.0.0.5', 'docker0 172.17.0.1/16, cni0 10.0.0.1/24, eth0 fd00::1/64, eth0 192.0.2.9/32', '192.0.2.9'],
  ['10.0.0.5', 'eth0 10.0.0.9/24, eth0 10.0.0.100/24', '10.0.0.9,10.0.0.100'],
  ['10.0.0.5', 'eth0 192.0.2.9/24, eth1 10.1.0.9/24', '192.0.2.9,10.1.0.9', '10.0.0.5'],
  ['10.0.0.5', 'eth0 192.0.2.9/24, eth1 10.1.0.9/24', '10.1.0.9', '10.1.0.9'],
  ['10.0.0.5', 'eth0 169.254.7.7/16, eth0 fd00::1/64', ''],
  ['fd00::5', 'eth0 10.0.0.9/24, eth0 fd00:0:0:1::9/64, eth1 fd00::1:2:3:4/64', 'fd00::1:2:3:4'],
];

for (const [old, interfaces, expected, nodeIp] of layouts)
  test(`${old} may have become [${expected}] with ${interfaces}`, async () => {
    const seen = await observeMoved();
    const { manifests, kubelet } = setInterfaces(seen, interfaces);
    manifests.find(({ component }) => component === 'etcd')!.settings!.bindAddresses = [old];
    kubelet.nodeIps = nodeIp ? [nodeIp] : [];
    assert.equal(addressChangesOf(masterOf(seen, node))[0]?.candidates.join(), expected);
  });

test('an address on another network is not chosen while an adapter may only be down', async () => {
  const seen = await observeMoved();
  const configuration = setInterfaces(seen, 'eth0 10.0.2.15/24');
  configuration.idleInterfaces = ['eth1'];
  assert.equal(chooseRunbook(findingsOf(seen)), undefined);
  assert.match(findingsOf(seen)[0]!.sentence, /no address on eth1/);
  configuration.kubelet.nodeIps = ['10.0.2.15'];
  assert.equal(chooseRunbook(findingsOf(seen))?.runbook, addressChange);
});

test('the diagnosis chooses the runbook, whose plan uses a healthy member and covers the manifests', async () => {
  const seen = await observeMoved();
  assert.equal(chooseRunbook(findingsOf(seen))?.runbook, addressChange);
  const first = decide(seen);
  assert.ok('plan' in first, JSON.stringify(first));
  assert.deepEqual(first.plan.pins.actions[`peer-url-${node}`]?.args, [
    '10.78.0.12',
    '10.78.0.22',
    '10.78.0.11',
  ]);
  kubeletOf(seen, node).manifests[0]!.sha256 = 'edited';
  const second = decide(seen);
  assert.ok('plan' in second && second.digest !== first.digest);
});

function assertRefused(seen: Observation, reason: RegExp): void {
  const verdict = decide(seen);
  assert.equal(verdict.kind, 'refuse');
  assert.match(verdict.because, reason);
}

const peerCertificate = (seen: Observation) =>
  hostOf(seen, node).certificates.find(({ role }) => role === 'etcd-peer')!;

const refusals: [RegExp, (seen: Observation) => unknown][] = [
  [/it has 10.78.0.22 and 10.78.0.9/, (seen) => setInterfaces(seen, 'a 10.78.0.22/24, a 10.78.0.9/24')],
  [/unknown on master-2/, (seen) => unreachableBySsh(seen, 'master-2')],
  [/Host key/, (seen) => unreachableBySsh(seen, node, 'Host key verification failed.')],
  [/same CA/, (seen) => Object.assign(kubeletOf(seen, node).kubeconfig, { caSha256: 'other' })],
  [/master-0 can still reach/, (seen) => (hostOf(seen, 'master-0').connections = [{ to: node, port: 2380 }])],
  [/external CA/, (seen) => (peerCertificate(seen).signedBy = 'CA without key')],
  [/has expired/, (seen) => (peerCertificate(seen).validity!.notAfter = '2020-01-01T00:00:00Z')],
  [/node name/, (seen) => (masterOf(seen, node).name = '10.78.0.12')],
];

for (const [reason, change] of refusals)
  test(`AddressChange is refused: ${reason.source}`, async () => {
    const seen = await observeMoved();
    change(seen);
    assertRefused(seen, reason);
  });

test('several moved masters get advice, and neither this runbook nor a restore', async () => {
  const seen = await observeMoved(['master-0', node]);
  assertRefused(seen, /also changed on master-1/);
  assert.match(findingsOf(seen)[0]?.fix ?? '', /all masters but one/);
  assert.equal(chooseRunbook(findingsOf(seen)), undefined);
});
