import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { silentProgress } from '../../../lib/progress.ts';
import { runDev } from '../../../worker/local-server/dev.ts';
import { freePorts } from '../../../worker/local-server/ports.ts';
import { createLogger } from '../../../worker/logger.ts';
import { simulate } from '../../activities/simulator/simulator.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { temporalActivities } from '../support/temporal-activities.ts';
import { testInventory } from '../support/workers.ts';

it('A worker exits even if it is stopped before it starts serving', { timeout: 60_000 }, async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'cpr-early-'));
  t.after(() => rm(directory, { recursive: true, force: true }));
  const [grpc = 0, ui = 0] = await freePorts(2);
  const { activities } = simulate(brokenCluster('early'));
  const stopping = new AbortController();
  await runDev({
    inventory: testInventory(['early']),
    activities: { ...activities, ...temporalActivities },
    progress: silentProgress(),
    logger: createLogger({ destination: join(directory, 'log') }),
    dbFile: join(directory, 'dev.db'),
    ports: { grpc, ui },
    signal: stopping.signal,
    // The last moment before the worker starts serving.
    onReady: () => stopping.abort(),
  });
  assert.ok(stopping.signal.aborted);
});
