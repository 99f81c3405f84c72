import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pino } from 'pino';
import { startLocalPage } from '../../../client/page/local-page.ts';
import type { Inventory } from '../../../worker/config/inventory.ts';
import { approvalPagesOf } from '../../../worker/config/site.ts';

test('the page of cpr dev is known to the worker while it runs, and stops even if Temporal never starts', async () => {
  const inventory: Inventory = { file: 'clusters.yaml', clusters: {} };
  const options = {
    inventory,
    temporal: new Promise<never>(() => {}),
    env: {},
    log: pino({ enabled: false }),
  };
  {
    await using page = await startLocalPage({ ...options, port: 0 });
    const { port } = new URL(page.url);
    assert.deepEqual(approvalPagesOf(inventory), [page.url]);
    assert.equal((await fetch(page.url)).status, 503);
    assert.equal((await fetch(`http://127.0.0.1:${port}/enroll`)).status, 421);
    await assert.rejects(startLocalPage({ ...options, port: Number(port) }), /already in use/);
  }
  assert.deepEqual(approvalPagesOf(inventory), []);
});
