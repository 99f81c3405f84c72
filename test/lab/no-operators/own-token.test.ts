import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock, test } from 'node:test';
import { tokenIn } from '../../../activities/connections/api/own-token.ts';
import { openLab } from '../../../lab/lab.ts';
import { loadInventory, realClusters } from '../../../worker/config/inventory.ts';
import { renewToken } from '../../../worker/credentials/renew-token.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

test('with the roles in deploy/rbac, a worker renews its own token through the real API server', async (t) => {
  const lab = await openLab();
  assert.ok(lab, 'no lab is running');
  const cluster = realClusters(await loadInventory(lab.inventory))[lab.name] ?? assert.fail();
  const directory = mkdtempSync(join(tmpdir(), 'cpr-own-token-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const kubeconfig = join(directory, 'kubeconfig');
  copyFileSync(cluster.api.kubeconfig, kubeconfig);
  const old = tokenIn(readFileSync(kubeconfig));
  assert.equal(old?.account, 'control-plane-recovery/cpr');

  const { signal } = new AbortController();
  assert.equal((await renewToken({ kubeconfig }, signal))?.renewed, false, 'renewal is not due');
  // Only the local clock advances, not the API server's.
  mock.timers.enable({ apis: ['Date'], now: Date.now() + 11 * 86_400_000 });
  t.after(() => mock.timers.reset());
  assert.equal((await renewToken({ kubeconfig }, signal))?.renewed, true);
  const fresh = tokenIn(readFileSync(kubeconfig));
  assert.ok(fresh && fresh.until > old.until && fresh.jwt !== old.jwt);
});
