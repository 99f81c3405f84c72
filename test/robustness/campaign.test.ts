import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createCodec } from '../../client/rescue/encryption/codec.ts';
import { predictableFaultsOf, whyNotApplicable } from '../../lab/faults/index.ts';
import { MASTERS } from '../../lab/settings.ts';
import type { Write } from '../lab/support/writer.ts';
import { decryptWith } from './evidence.ts';
import { unrelatedEdits } from './invariants/edits.ts';
import { containsAny } from './invariants/leftovers.ts';
import { checkNoWriteLost, checkOneCluster, checkQuorumKept } from './invariants/writes.ts';
import { currentStepIn, eventIn, refusalIn } from './rescue-screen.ts';
import { DISRUPTIONS, layerOf, LOST_MASTER, RANDOM_EDIT, scheduleOf } from './schedule.ts';

const schedules = Array.from({ length: 200 }, (_, seed) => scheduleOf(seed));

test('a seed always gives the same schedule', () => {
  assert.partialDeepStrictEqual(scheduleOf(6), {
    kubernetes: '1.34',
    masters: 1,
    mode: 'site',
    faults: [{ name: 'etcd-full' }, { name: 'certificates-expired-after-shutdown' }],
    disruption: { kind: 'kill-temporal', seconds: 3 },
  });
});

test('the schedules cover every fault and disruption, and any 24 in a row every lab', () => {
  const catalog = predictableFaultsOf({ platform: 'kubeadm', masters: MASTERS });
  assert.ok(catalog.every((fault) => layerOf(fault) >= 0));
  assert.equal(
    new Set(schedules.flatMap(({ faults }) => faults.map(({ name }) => name))).size,
    catalog.length + [RANDOM_EDIT, LOST_MASTER].length,
  );
  assert.equal(new Set(schedules.map(({ disruption }) => disruption?.kind)).size, DISRUPTIONS.length);
  assert.equal(
    new Set(schedules.slice(7, 31).map(({ kubernetes, masters }) => `${kubernetes} ${masters}`)).size,
    6,
  );
  for (const { faults, masters } of schedules)
    for (const { name, node } of faults.filter((fault) => fault.name !== LOST_MASTER))
      assert.equal(
        whyNotApplicable({ platform: 'kubeadm', masters: MASTERS.slice(0, masters) }, name, node),
        undefined,
      );
});

test('any 25 seeds in a row have every version, and every kind of round at a site and in a rescue', () => {
  const expected = ['site', 'rescue'].flatMap((mode) =>
    [
      `${LOST_MASTER} 3`,
      ...['faults', 'second-fault', RANDOM_EDIT].flatMap((kind) => [`${kind} 1`, `${kind} 3`]),
    ].map((kind) => `${mode} ${kind}`),
  );
  const kinds = schedules.map(({ mode, masters, faults, disruption }) => {
    const names = [faults[0]!.name, disruption?.kind];
    const kind = [RANDOM_EDIT, LOST_MASTER, 'second-fault'].find((name) => names.includes(name));
    return `${mode} ${kind ?? 'faults'} ${masters}`;
  });
  for (let first = 0; first + 25 <= schedules.length; first++) {
    assert.deepEqual(new Set(kinds.slice(first, first + 25)), new Set(expected));
    assert.equal(new Set(schedules.slice(first, first + 25).map(({ kubernetes }) => kubernetes)).size, 3);
  }
});

test('a second fault hits another master, if there is one', () => {
  for (const { masters, faults, disruption } of schedules)
    if (disruption?.kind === 'second-fault') assert.equal(disruption.node === faults[0]!.node, masters === 1);
});

test('only the edits that a fault has touched may be lost', () => {
  const [manifest, config] = ['/etc/kubernetes/manifests/etcd.yaml', '/var/lib/kubelet/config.yaml'];
  const edits = [
    { node: 'master-0', path: manifest, text: '--a' },
    { node: 'master-0', path: manifest, text: '--b' },
    { node: 'master-0', path: config, text: 'c' },
    { node: 'master-1', path: manifest, text: '--d' },
  ];
  const kept = (name: string, change?: { description: string; input?: string }) => {
    const mistake = change && { path: manifest, script: '', reboots: false, ...change };
    const fault = { name, node: 'master-0', ...(mistake && { mistake }) };
    return unrelatedEdits(edits, [fault]).map(({ text }) => text);
  };
  assert.deepEqual(kept('etcd-data-lost'), ['--a', '--b', 'c', '--d']);
  assert.deepEqual(kept(LOST_MASTER), ['--a', '--b', '--d']);
  assert.deepEqual(kept(RANDOM_EDIT, { description: 'was deleted' }), ['c', '--d']);
  assert.deepEqual(kept(RANDOM_EDIT, { description: 'was cut off', input: '--a' }), ['--a', 'c', '--d']);
  const commentedOut = { description: '"--a" became "# --a"', input: '# --a\n--b' };
  assert.deepEqual(kept(RANDOM_EDIT, commentedOut), ['--b', 'c', '--d']);
});

test("the operator understands the README's transcript of a rescue", () => {
  const readme = readFileSync(join(import.meta.dirname, '../../README.md'), 'utf8');
  const [before = '', after = ''] = readme.slice(readme.indexOf('<!-- rescue:')).split(/(?<=\[y\/N\] )/);
  assert.equal(eventIn(before.slice(0, -10)), undefined);
  assert.partialDeepStrictEqual(eventIn(before), {
    kind: 'plan',
    runbook: 'ConfigurationRollback',
    target: 'master-0',
    steps: currentStepIn(after),
    answer: 'y',
  });
  assert.equal(currentStepIn(before), 0);
  assert.equal(eventIn(`${before}y\n`), undefined);
  const outcome = eventIn(after);
  assert.partialDeepStrictEqual(outcome, { kind: 'outcome', status: 'recovered' });
  assert.equal(eventIn(after.slice(outcome!.text.length)), undefined);
  assert.equal(refusalIn(after), undefined);
});

function write(second: number, more: Partial<Write> = {}): Write {
  const at = second * 1000;
  return {
    key: '',
    member: 'master-0',
    sentAt: at - 5,
    at,
    revision: second,
    clusterId: '1',
    hasData: true,
    ...more,
  };
}

test('a plan excuses only the writes between its revision and its approval', () => {
  const plans = [{ screen: 'Kept: everything up to revision 10 (time unknown).', from: 20_000, to: 30_000 }];
  checkNoWriteLost([write(11), write(19)], plans);
  for (const second of [10, 21])
    assert.throws(() => checkNoWriteLost([write(second)], plans), /no write lost/);
  assert.throws(
    () => checkNoWriteLost([write(11)], [{ ...plans[0]!, screen: 'Restart the kubelet.' }]),
    /no write lost/,
  );
});

test('a second cluster shows in the revisions, even with the same ID', () => {
  const restored = write(2, { revision: 1e9 });
  checkOneCluster([write(1), restored, write(3, { sentAt: 1500 })], []);
  assert.throws(() => checkOneCluster([write(1), restored, write(3)], []), /one cluster/);
  assert.throws(() => checkOneCluster([write(1), write(2, { revision: 1 })], []), /one cluster/);
});

test('an empty cluster is excused only as the injected fault', () => {
  const faults = [{ name: 'etcd-split', node: 'master-0' }];
  const writes = [write(1), write(2, { hasData: false }), write(3)];
  checkOneCluster(writes, faults);
  assert.throws(() => checkOneCluster(writes, []), /an empty cluster/);
  assert.throws(() => checkOneCluster([...writes, write(4, { hasData: false })], faults), /an empty cluster/);
});

test('writes may pause only if the plan says so, or a disruption began it', () => {
  const plan = {
    screen: 'Downtime: this is the only master. The API server and etcd keep running',
    from: 0,
    to: 41_000,
  };
  const writes = [write(20), write(40)];
  assert.throws(() => checkQuorumKept(writes, plan), /quorum kept/);
  assert.throws(() => checkQuorumKept(writes, plan, { from: 1000, to: 5000 }), /quorum kept/);
  assert.throws(() => checkQuorumKept([write(20)], plan), /quorum kept/);
  checkQuorumKept(writes, plan, { from: 20_100, to: 23_000 });
  checkQuorumKept(writes, { ...plan, screen: 'Expect downtime: the API is unavailable' });
});

test('a secret is found in a kubeconfig in a payload', () => {
  const payload = btoa(JSON.stringify({ key: btoa(`-----BEGIN PRIVATE KEY-----${'x'.repeat(20)}`) }));
  assert.ok(containsAny(`{"data":"${payload}"}`, ['PRIVATE KEY']));
  assert.ok(!containsAny(payload, ['AGE-SECRET-KEY']));
});

test('a secret is found in an encrypted payload of a rescue', async () => {
  const key = randomBytes(32);
  const plain = { metadata: { encoding: Buffer.from('json/plain') }, data: Buffer.from('"canary"') };
  const [{ metadata, data } = plain] = await createCodec(key).encode([plain]);
  const encoding = Buffer.from(metadata!['encoding']).toString('base64');
  const event = { payloads: [{ metadata: { encoding }, data: Buffer.from(data!).toString('base64') }] };
  assert.ok(!containsAny(JSON.stringify(event), ['canary']));
  assert.ok(containsAny(JSON.stringify(event, decryptWith(key)), ['canary']));
  assert.throws(() => JSON.stringify(event, decryptWith(randomBytes(32))), /Cannot decrypt/);
});
