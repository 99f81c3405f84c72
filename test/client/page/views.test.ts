import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { StatusRow } from '../../../client/commands/status/health.ts';
import { failure } from '../../../client/failure.ts';
import { clustersView } from '../../../client/page/views/clusters.ts';
import { layout } from '../../../client/page/views/layout.ts';
import { markdown } from '../../../client/page/views/markdown.ts';
import { runView } from '../../../client/page/views/run.ts';
import { renderReport } from '../../../domain/pages/report.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { acting, activePause, blocked, ended, now, observing, waiting } from '../support/states.ts';
import { runPath, servePage, textOf } from './serve-page.ts';

function render(state: RunState, name = 'anna'): string {
  const report = state.outcome && renderReport(state);
  const run = {
    state,
    report,
    pause: { state: 'off' as const },
    webUi: 'https://temporal.test/run',
    path: runPath,
  };
  return layout(runView(run, { name, isSignedIn: true, mayDecide: true }, now), true).markup;
}

const buttonsOf = (page: string) => [...page.matchAll(/id="choice-(\w+)"/g)].map(([, choice]) => choice);

describe('The view of a run', () => {
  it('shows the cause, the plan and the irreversible steps above the buttons', () => {
    assert.match(
      textOf(render(waiting())),
      /Cause .* Plan .* Steps .* Irreversible Step 3\. .* Pending → Approved .* Approve Reject/,
    );
  });

  it('offers only what the run accepts', () => {
    const approved = waiting();
    const at = approved.startedAt;
    approved.gate!.votesNeeded = 2;
    approved.gate!.votes = [
      { gate: 'plan-1', nonce: '', decision: 'approve', by: 'anna', reason: 'seen', at },
    ];
    const late = { ...acting(), pastPointOfNoReturn: { stepId: 'restart', at } };
    const pages = [observing(), waiting(), approved, acting(), late, blocked(), ended('healed')].map(
      (state) => render(state),
    );
    assert.deepEqual(pages.map(buttonsOf), [
      [],
      ['approve', 'reject'],
      ['withdraw', 'reject'],
      ['stop'],
      [],
      ['retry', 'abort'],
      [],
    ]);
    assert.deepEqual(buttonsOf(render(approved, 'bob')), ['approve', 'reject']);
  });

  it('puts each choice in one block with its effect', () => {
    const state = blocked();
    Object.assign(state.blocked!, { choices: ['retry', 'skip', 'abort'], skipMeans: 'it stays down' });
    assert.deepEqual(
      render(state)
        .match(/<div class="choice".*?<\/div>/gs)
        ?.map((block) => textOf(block).trim()),
      [
        'Retry Runs the failed step again.',
        'Skip Skips this step: it stays down.',
        'Abort Rolls back the reversible changes and stops.',
      ],
    );
  });

  it('tells an approver that recoveries are paused', async (t) => {
    const pause = { read: async () => ({ state: 'on', brake: activePause }) } as never;
    const { get } = await servePage(t, { localUser: 'oncall', gateway: { pauses: pause } });
    assert.match(textOf((await get(runPath)).body), /Paused by olga.*No change starts.*Approve/);
  });

  it('says so and keeps trying while no worker responds, without naming hosts', async (t) => {
    const gateway = {
      state: () => Promise.reject(failure('NoWorker', { what: 'No worker at temporal.internal.' })),
    };
    const { status, body } = await (await servePage(t, { localUser: 'oncall', gateway })).get(runPath);
    assert.equal(status, 503);
    assert.match(body, /data-refresh="2000".*worker is responding/s);
    assert.match(textOf(body), /cpr worker .* Last health check/);
    assert.doesNotMatch(body, /temporal\.internal/);
  });

  it('keeps text from a cluster or a person as text', () => {
    const hostile = '"><img src=x> [a](https://example.org) ![b](x) <https://example.org> \u202E';
    const free =
      /^(sentence|because|what|from|to|undo|error|errorType|advice|note|by|reason|fact|source|text|node|target)$/;
    const response = { gate: 'plan-1', nonce: '', decision: 'approve', by: '', reason: '', at: '' };
    const voted = { ...waiting(), gate: { ...waiting().gate, votes: [response] }, paused: activePause };
    for (const state of [voted, acting(), blocked(), ended('aborted')]) {
      const text = JSON.stringify(state, (key, value: unknown) => (free.test(key) ? hostile : value));
      const page = render(JSON.parse(text) as RunState, hostile);
      assert.match(page, /img src=x/);
      assert.doesNotMatch(page, /<img|href="https:\/\/example|\u202E/);
    }
    assert.doesNotMatch(markdown(`${hostile}\n\n<script>x</script>`).markup, /<(img|a|script)\b/);
  });
});

describe('The list of 1,000 clusters', () => {
  const names = Array.from({ length: 1000 }, (_, index) => `prod-${String(index).padStart(3, '0')}`);
  const rows = names.map((cluster, index): StatusRow => ({
    cluster,
    brake: { state: 'off' },
    ...(index < 120
      ? { health: 'critical', headline: '<b>etcd</b> is full' }
      : { health: 'healthy', headline: '' }),
  }));
  const list = (query: string) =>
    layout(clustersView({ rows, isIncomplete: false, at: now }, new URLSearchParams(query)), true).markup;
  const shown = (query: string) => [...list(query).matchAll(/id="cluster-(.*?)"/g)].map(([, name]) => name);

  it('has pages of 50, and counts all', () => {
    assert.deepEqual(shown(''), names.slice(0, 50));
    assert.deepEqual(shown('page=20'), names.slice(950));
    for (const page of ['0', '-1', 'x', '1.5']) assert.deepEqual(shown(`page=${page}`), shown(''));
    assert.match(textOf(list('')), /1000 in all 120 critical 880 healthy/);
    assert.doesNotMatch(list('q="><b>'), /<b>/);
  });

  it('shows the cluster with exactly the searched name first', () => {
    const similar = [...rows, { ...rows[999]!, cluster: 'prod-0' }];
    const { markup } = layout(
      clustersView({ rows: similar, isIncomplete: false, at: now }, new URLSearchParams('q=prod-0')),
      true,
    );
    assert.equal(/id="cluster-(.*?)"/.exec(markup)?.[1], 'prod-0');
  });

  it('can be searched and filtered, and its links keep both', () => {
    assert.deepEqual(shown('q=PROD-99'), names.slice(990));
    assert.deepEqual(shown('q=etcd&page=3'), names.slice(100, 120));
    assert.deepEqual(shown('show=healthy'), names.slice(120, 170));
    assert.match(list('q=prod&show=healthy'), /href="\/\?q=prod&#38;show=healthy&#38;page=2"/);
  });

  it('starts with the worst, and a slow reading serves all visitors', async (t) => {
    let readings = 0;
    const checks = async () => {
      readings += 1;
      page.clock.now += 3000;
      return new Map();
    };
    const page = await servePage(t, { localUser: 'oncall', clusters: ['a', 'b'], gateway: { checks } });
    await Promise.all([page.get('/'), page.get('/?page=2')]);
    assert.match(
      textOf((await page.get('/')).body),
      /1 waiting for a person.* lab .*Waiting for approval .* a .* b /,
    );
    assert.equal(readings, 1);
    page.clock.now += 120_000;
    await page.get('/');
    assert.equal(readings, 2);
  });

  it("leads from a cluster's earlier address to its page, but not from a search", async (t) => {
    const { get } = await servePage(t, { localUser: 'oncall' });
    assert.equal((await get('/?q=staging')).headers.location, '/clusters/staging');
    assert.equal((await get('/?q=staging&show=')).status, 200);
    assert.equal((await get('/clusters/constructor')).status, 404);
  });
});
