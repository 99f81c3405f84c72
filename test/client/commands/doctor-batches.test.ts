import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { DoctorGateway } from '../../../client/gateway.ts';
import { type Check, good } from '../../../domain/check.ts';
import { cpr } from '../support/console.ts';

const clusters = Array.from({ length: 45 }, (_, number) => `prod-${number}`);
const known = { masters: new Map(clusters.map((name) => [name, []])) };
const workers = [{ name: 'bastion/1' }];
const checkOf = (cluster: string) => good('api', `API of ${cluster}`);
const answer = (first: string, others: string[]) => [
  checkOf(first),
  ...others.map((cluster) => ({ cluster, ...checkOf(cluster) })),
];

describe('cpr doctor checks each cluster of a shared queue once,', () => {
  const cases: [string, calls: number, DoctorGateway['checkAccess']][] = [
    ['in batches', 3, async (first, { others = [] }) => answer(first, others)],
    ['if the worker omits some', 6, async (first, { others = [] }) => answer(first, others.slice(1))],
    ['if an older worker ignores batches', 45, async (first) => answer(first, [])],
    [
      'if batches fail',
      48,
      async (first, { others }) => (others ? assert.fail('refused') : answer(first, [])),
    ],
  ];
  for (const [how, calls, worker] of cases)
    it(how, async ({ mock }) => {
      const doctor = {
        checkTemporal: async () => [],
        workers: async () => workers,
        workersOf: async () => workers,
        queuesOf: async () => [{ name: 'shared/fleet', clusters, workers }],
        checkAccess: mock.fn(worker),
      };
      const { out } = await cpr('doctor -o json', { doctor, checks: async () => new Map() }, { known });
      const { checks } = JSON.parse(out) as { checks: Check[] };
      assert.deepEqual(
        checks.filter(({ name }) => name === 'api'),
        answer('', clusters).slice(1),
      );
      assert.equal(doctor.checkAccess.mock.callCount(), calls);
    });
});
