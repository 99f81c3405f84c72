import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { writeReport } from '../../../../activities/engine/reports/keep-report.ts';
import { renderReport } from '../../../../domain/pages/report.ts';
import { recoveredRun } from '../../../support/run-state.ts';
import { cpr } from '../../support/console.ts';
import { run, runThrough } from '../../support/runs.ts';
import { ended } from '../../support/states.ts';

const fullReport = renderReport(recoveredRun());

async function reported(options: string, terminalOut: boolean): Promise<string> {
  const state = ended('healed');
  const result = async () => ({ outcome: state.outcome!, state, report: fullReport });
  const { out } = await cpr(
    `report lab ${options}`,
    { ...runThrough(state), result },
    { io: { terminalOut } },
  );
  return out;
}

test('a terminal gets only the summary, and the command for the full report', async () => {
  const shown = await reported('', true);
  assert.match(shown, /^# lab: .*\n\nRecovered on [^]*Left to do:[^]*cpr report lab > incident\.md\n$/);
  assert.doesNotMatch(shown, /^## /m);
  assert.ok(shown.split('\n').length < 24);
});

test('a file and `-o wide` get the full report', async () => {
  assert.equal(await reported('', false), fullReport);
  assert.equal(await reported('-o wide', true), fullReport);
});

test('`-o json` includes the full report, even in a terminal', async () => {
  const printed = JSON.parse(await reported('-o json', true)) as { report: string };
  assert.equal(printed.report, fullReport);
});

const earlier = {
  ...run,
  runId: 'e0e0e0e0-0000-4000-8000-000000000000',
  startedAt: new Date(run.startedAt.getTime() - 3_600_000),
  status: 'COMPLETED',
  incident: 'healed',
};

test('earlier runs are listed, and can be selected by ID', async () => {
  const state = ended('refused');
  const requested: string[] = [];
  const gateway = {
    ...runThrough(state),
    recentRuns: async () => [run, earlier],
    result: async ({ runId }: { runId: string }) => {
      requested.push(runId);
      return { outcome: state.outcome!, state, report: fullReport };
    },
  };
  assert.match(
    (await cpr('report lab', gateway)).err,
    /^Earlier run: recovered, .*`cpr report lab --run e0e0e0e0-0000`$/m,
  );
  assert.equal((await cpr('report lab --run e0e0', gateway)).code, 0);
  assert.deepEqual(requested, [run.runId, earlier.runId]);
  const oldest = { ...earlier, runId: 'f0f0f0f0-0000-4000-8000-000000000000' };
  const runWithId = async (_cluster: string, id: string) => (id === oldest.runId ? oldest : undefined);
  const among = { ...gateway, runWithId };
  assert.equal((await cpr(`report lab --run ${oldest.runId}`, among)).code, 0);
  assert.equal(requested.at(-1), oldest.runId);
  const { code, err } = await cpr('report lab --run ffff', gateway);
  assert.equal(code, 1);
  assert.match(err, /No run .*ffff\.[^]*e0e0e0e0-0000 \(recovered\)/);
});

test('archived reports are listed along with the runs in Temporal', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-kept-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const config = join(directory, 'clusters.yaml');
  writeFileSync(config, 'reports: { directory: . }\nclusters: { simulated-a: { simulated: ./a.db } }\n');
  const state = ended('healed');
  const runId = 'c0c0c0c0-0000-4000-8000-000000000000';
  const startedAt = new Date(run.startedAt.getTime() - 86_400_000).toISOString();
  await writeReport(directory, {
    cluster: 'lab',
    runId,
    outcome: state.outcome!,
    report: fullReport,
    state: {
      ...state,
      startedAt,
    },
  });
  const gateway = { ...runThrough(state), recentRuns: async () => [run, earlier] };
  const { err } = await cpr('report lab', gateway, { io: { env: { CPR_CONFIG: config } } });
  const [first, second] = err.trim().split('\n');
  assert.match(first ?? '', /--run e0e0e0e0-0000`$/);
  assert.match(
    second ?? '',
    /^Earlier run: recovered, started .*, saved in .*\/lab: `cpr report lab --run c0c0c0c0-0000`$/,
  );
});
