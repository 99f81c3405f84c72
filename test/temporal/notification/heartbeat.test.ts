import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { loadInventory } from '../../../worker/config/inventory.ts';
import { reasonToWithhold, sendHeartbeats } from '../../../worker/dead-mans-switch.ts';
import { startReceiver } from '../../support/receiver.ts';
import { until } from '../support/processes.ts';
import { practiceSite } from './support/site.ts';

describe('The heartbeat', { timeout: 300_000 }, () => {
  const site = practiceSite({ broken: {} }, { heartbeat: './heartbeat' });

  it('is sent only while scheduled checks complete, although they find a fault', async (t) => {
    const receiver = await startReceiver();
    writeFileSync(join(site.directory, 'heartbeat'), receiver.address);
    const log: string[] = [];
    const logger = { info: (line: string) => log.push(line), warn: (line: string) => log.push(line) };
    const inventory = await loadInventory(site.config);
    const stop = new AbortController();
    const options = { inventory, logger, connection: site.temporal.nativeConnection, namespace: 'default' };
    const sending = sendHeartbeats(options, stop.signal, 100);
    t.after(async () => {
      stop.abort();
      await sending;
      receiver.close();
    });
    const isWithheld = () => /no scheduled health check is running/.test(log.at(-1) ?? '');
    await until(isWithheld);
    assert.equal(receiver.got.length, 0);
    const cluster = site.cluster('broken');
    assert.equal((await cluster.scheduledCheck()).healthy, false);
    await until(() => receiver.got.length > 1);
    await site.gateway().schedule.pause(cluster.name, 'maintenance');
    await until(isWithheld);
  });

  it('is withheld if the checks of any one cluster are late or cannot run', () => {
    const now = 3_600_000;
    const checked = (minutesAgo: number, milliseconds = 900) => ({
      everyMs: 300_000,
      hasStarted: true,
      newest: { at: new Date(now - minutesAgo * 60_000).toISOString(), cost: { milliseconds } },
    });
    const reasonWith = (other: object) =>
      reasonToWithhold(new Map(Object.entries({ good: checked(1), other })) as never, now);
    for (const other of [checked(12), checked(1, 0), { ...checked(1), newest: undefined }])
      assert.match(reasonWith(other) ?? '', /checks of other are not completing/);
    for (const other of [
      checked(10),
      { ...checked(50), everyMs: 0 },
      { everyMs: 300_000, hasStarted: false },
    ])
      assert.equal(reasonWith(other), undefined);
  });
});
