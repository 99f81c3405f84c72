import assert from 'node:assert/strict';
import { test } from 'node:test';
import { servingCsr } from '../../../../activities/simulator/kubelet/pending-csrs.ts';
import type { ClientCsr } from '../../../../domain/cluster/observation.ts';
import { summarizePendingCsrs } from '../../../../domain/runbooks/node-certificates/pending.ts';
import type { KnownNode, KubeletCsr } from '../../../../domain/runbooks/node-certificates/predicate.ts';
import { kubeletCsr } from '../../../support/observations.ts';

const now = Date.parse('2026-11-22T12:00:00Z');
const names = ['worker-1', 'master-1', 'worker-0', 'master-0'];
const nodes = names.map((name): KnownNode => ({
  name,
  isMaster: name.startsWith('master'),
  ready: name === 'master-1' ? 'Unknown' : 'True',
  addresses: [{ type: 'Hostname', address: name }],
}));

const minutesAgo = (minutes: number) => new Date(now - minutes * 60_000);
const client = (minutes: number, change: Partial<ClientCsr> = {}): KubeletCsr => ({
  ...kubeletCsr('master-1', { createdAt: minutesAgo(minutes).toISOString(), ...change }),
  names: { dnsNames: [], addresses: [], others: 0 },
});
const serving = (minutes: number, change: Partial<ClientCsr> = {}): KubeletCsr => ({
  ...servingCsr('worker-0', minutesAgo(minutes)),
  ...change,
  names: { dnsNames: ['worker-0'], addresses: [], others: 0 },
});

const pendingOf = (requests: KubeletCsr[], name: string) =>
  summarizePendingCsrs(nodes, requests, now).nodes.find((node) => node.name === name)?.pending;

test('every Node is listed, masters first, including those without pending CSRs', () => {
  assert.deepEqual(
    summarizePendingCsrs(nodes, [], now).nodes.map(({ name, pending }) => [
      name,
      pending.client + pending.serving,
    ]),
    [...names].toSorted().map((name) => [name, 0]),
  );
});

test('all four CSRs of a kubelet are counted, although it only waits for the newest', () => {
  const requests = [1, 16, 31, 46].map((minutes) => client(minutes));
  assert.deepEqual(pendingOf(requests, 'master-1'), { client: 4, serving: 0 });
});

test('CSRs older than an hour are ignored, because a waiting kubelet resubmits every 15 minutes', () => {
  assert.deepEqual(pendingOf([client(61), client(600)], 'master-1'), { client: 0, serving: 0 });
});

test('older CSRs are ignored once the newest is approved', () => {
  const approved = serving(5, { state: 'Approved', issued: true });
  assert.deepEqual(pendingOf([serving(20), approved], 'worker-0'), { client: 0, serving: 0 });
  assert.deepEqual(pendingOf([serving(20), approved, serving(1)], 'worker-0'), { client: 0, serving: 1 });
});

test('thousands of unmatched CSRs are summarized in a few lines', () => {
  const unknownNodes = Array.from({ length: 2000 }, (_, index) =>
    client(1, { name: `csr-${index}`, commonName: `system:node:stranger-${index}` }),
  );
  const requesters = Array.from({ length: 500 }, (_, index) => client(1, { requester: `mallory-${index}` }));
  const closed = [client(1, { commonName: 'system:node:gone', state: 'Denied' })];
  const { nodes: waiting, strangers } = summarizePendingCsrs(
    nodes,
    [...unknownNodes, ...requesters, ...closed],
    now,
  );
  assert.ok(waiting.every(({ pending }) => pending.client === 0));
  assert.deepEqual(strangers[0], {
    because: 'for a Node that is not in this cluster',
    count: 2000,
    examples: ['csr-0', 'csr-1', 'csr-2'],
  });
  assert.ok(strangers.length < 10);
  assert.equal(
    strangers.reduce((sum, { count }) => sum + count, 0),
    2500,
  );
});
