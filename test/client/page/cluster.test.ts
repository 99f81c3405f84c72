import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import type { Gateway } from '../../../client/gateway.ts';
import { practiceCheck, withChecks, withoutWorkers } from '../support/practice-check.ts';
import { run } from '../support/runs.ts';
import { ended, healthCheck, incident, now } from '../support/states.ts';
import { runPath, servePage, textOf } from './serve-page.ts';

const ago = (minutes: number) => new Date(now - minutes * 60_000).toISOString();

async function read(t: TestContext, path: string, gateway: Partial<Gateway>): Promise<string> {
  const { status, body } = await (await servePage(t, { localUser: 'oncall', gateway })).get(path);
  assert.equal(status, 200, body);
  return textOf(body);
}

it("a cluster's page has the cause, the error, what changed, the next step and the figures", async (t) => {
  const check = {
    ...(await practiceCheck('kubelet-config-edited', 'staging')),
    backups: { tested: ago(180) },
  };
  const text = await read(t, '/clusters/staging', withChecks(check));
  assert.match(text, /Cause .* Error .* What changed master-1: .* Next step .* cpr recover staging/);
  assert.match(text, /master-0 ok ok leader ok ok ok master-1 not ready failing ok ok ok ok/);
  assert.match(text, /1 can fail .* 105 MiB 1% of the 8.0 GiB quota .* left .* Last tested backup 3 h ago/);
});

it('a run shows the duration of the outage, not of the fault before it', async (t) => {
  const check = { ...(await practiceCheck('etcd-quorum-lost')), since: ago(600), outageSince: ago(7) };
  assert.match(
    await read(t, runPath, withChecks(check)),
    /API down for 7 min .* Quorum Lost .* Steps .* Approve Reject/,
  );
});

it('a run does not show a check from before its fault', async (t) => {
  for (const check of [await practiceCheck(), await practiceCheck('certificates-expiring')])
    assert.doesNotMatch(await read(t, runPath, withChecks({ ...check, at: ago(6) })), /healthy|Warning/);
});

it('a result of an earlier release has unknown figures', async (t) => {
  const text = await read(t, '/clusters/lab', withChecks(healthCheck([incident()])));
  assert.match(text, /Quorum Unknown Database Unknown Certificates Unknown/);
});

it('a plan can be reached and approved if the checks cannot be read', async (t) => {
  const gateway = { checks: () => Promise.reject(new Error('no visibility')) };
  assert.match(await read(t, '/clusters/lab', gateway), /incomplete.* Review the plan/);
  assert.match(await read(t, runPath, gateway), /Approve Reject/);
});

for (const path of ['/', '/clusters/staging', runPath])
  it(`${path} says that no worker is running`, async (t) => {
    const text = await read(t, path, {
      ...withChecks(await practiceCheck(undefined, 'staging')),
      ...withoutWorkers,
    });
    assert.match(text, /No worker is running/);
    assert.doesNotMatch(text, /Healthy/);
  });

it('text from a cluster stays text', async (t) => {
  const hostile = JSON.stringify(await practiceCheck('kubelet-config-edited'), (key, value: unknown) =>
    /^(name|node|sentence|headline|fact|source|path|kubelet)$/.test(key) ? '`"><img src=x>`' : value,
  );
  const { get } = await servePage(t, { localUser: 'oncall', gateway: withChecks(JSON.parse(hostile)) });
  const { body } = await get('/clusters/lab');
  assert.match(body, /img src=x/);
  assert.doesNotMatch(body, /<img/);
});

it('a superseded run links to the next run, not the newest', async (t) => {
  const state = ended('superseded');
  const runs = ['newest', 'next', runPath.split('/').at(-1)!].map((runId) =>
    Object.assign({}, run, { runId }),
  );
  const gateway = {
    result: async () => ({ state, outcome: state.outcome!, report: '' }),
    recentRuns: async () => runs,
  };
  const { get } = await servePage(t, { localUser: 'oncall', state, gateway });
  assert.match((await get(runPath)).body, /Superseded by\s+<a [^>]*href="\/clusters\/lab\/runs\/next"/);
});

it('a check that could not run is not shown as a fault of the cluster', async (t) => {
  const check = { ...healthCheck([incident()]), cost: { apiCalls: 0, bytes: 0, milliseconds: 0 } };
  const text = await read(t, '/clusters/lab', withChecks(check));
  assert.match(text, /Unknown could not be inspected .* cpr doctor lab/);
  assert.doesNotMatch(text, /Cause/);
});

it('a run without a worker shows where it stopped, and offers no decision', async (t) => {
  const { outcome: _, ...finished } = ended('healed');
  const steps = finished.steps.map(
    (step, index) => ({ ...step, state: index === 0 ? 'done' : 'running' }) as const,
  );
  const stalled = { ...finished, phase: 'acting' as const, steps, storedAt: ago(5) };
  const text = await read(t, runPath, { ...withoutWorkers, storedState: async () => stalled });
  assert.match(text, /Stalled.*At step 2 of/s);
  assert.doesNotMatch(text, /Abort the recovery/);
});
