import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import axe from 'axe-core';
import type { Page } from 'playwright-core';
import type { PracticeFaultName } from '../../../activities/simulator/faults.ts';
import { rowOf, type StatusRow } from '../../../client/commands/status/health.ts';
import { clusterView } from '../../../client/page/views/cluster.ts';
import { clustersView } from '../../../client/page/views/clusters.ts';
import { errorView, layout, type View } from '../../../client/page/views/layout.ts';
import { enrollView, signInView } from '../../../client/page/views/passkeys.ts';
import { runView } from '../../../client/page/views/run.ts';
import { renderReport } from '../../../domain/pages/report.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { practiceCheck } from '../../client/support/practice-check.ts';
import { run } from '../../client/support/runs.ts';
import { acting, activePause, blocked, ended, now, waiting } from '../../client/support/states.ts';
import { launchChromium } from '../../lab/support/browser.ts';

async function rowFor(fault?: PracticeFaultName, more: Partial<StatusRow> = {}): Promise<StatusRow> {
  const cluster = `production-eu-central-1-${fault ?? 'healthy'}`;
  return rowOf({ cluster, brake: { state: 'off' }, look: await practiceCheck(fault, cluster), ...more }, now);
}

const rows = {
  outage: await rowFor('etcd-quorum-lost', { run, state: waiting() }),
  changed: await rowFor('kubelet-config-edited', { brake: { state: 'on', brake: activePause } }),
  manual: await rowFor('node-off'),
  'no-worker': await rowFor(undefined, { noWorker: true, run }),
};
rows.manual.look?.overview?.masters.push(
  { name: 'ip-10-0-130-103.eu-central-1.compute.internal', states: { node: 'degraded', etcd: 'no leader' } },
  { name: 'ip-10-0-130-104.eu-central-1.compute.internal', states: { node: 'not ready', etcd: 'learner' } },
);

function runViewOf(state: RunState, mayDecide = true): View {
  const details = { state, status: rows.outage, successor: run, webUi: 'https://temporal.test', path: '/' };
  const report = state.outcome && renderReport(state);
  return runView(
    { ...details, report, pause: { state: 'off' } },
    { name: 'anna', isSignedIn: true, mayDecide },
    now,
  );
}

const views: Record<string, View> = {
  list: clustersView({ rows: Object.values(rows), isIncomplete: true, at: now }, new URLSearchParams()),
  ...Object.fromEntries(
    Object.entries(rows).map(([name, row]) => [
      `cluster-${name}`,
      clusterView({ row, runs: [run], isIncomplete: false }, now),
    ]),
  ),
  plan: runViewOf(waiting()),
  'read-only': runViewOf(acting(), false),
  blocked: runViewOf(blocked()),
  superseded: runViewOf(ended('superseded')),
  'sign-in': signInView(),
  enroll: enrollView(),
  error: errorView('Not found', 'There is no such page.'),
};

/** Colors depend only on the scheme and the layout only on the width, so two screens cover both. */
const screens = [
  { width: 360, colorScheme: 'dark' },
  { width: 1440, colorScheme: 'light' },
] as const;

test('every view passes axe-core and fits the screen', async (t) => {
  await using browser = await launchChromium();
  const page = await browser.newPage();
  await page.route('**', (route) => {
    const path = new URL(route.request().url()).pathname.slice(1);
    const view = views[path];
    return view
      ? route.fulfill({
          contentType: 'text/html',
          body: layout({ ...view, refreshMs: undefined }, true).markup,
        })
      : route.fulfill({ path: join(import.meta.dirname, '../../../client/page', path) });
  });
  for (const name of Object.keys(views)) await t.test(name, () => inspect(page, name));
});

async function inspect(page: Page, name: string): Promise<void> {
  await page.goto(`http://localhost/${name}`);
  await page.evaluate(axe.source);
  await page.evaluate("document.querySelectorAll('details').forEach((each) => (each.open = true))");
  for (const { width, colorScheme } of screens) {
    await page.setViewportSize({ width, height: 800 });
    await page.emulateMedia({ colorScheme });
    const violations = await page.evaluate<axe.Result[]>('axe.run().then(({ violations }) => violations)');
    assert.deepEqual(
      violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${width}: ${id}: ${html}`)),
      [],
    );
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width);
  }
}
