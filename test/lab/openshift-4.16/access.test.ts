import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { withFault } from '../faults/broken.ts';
import { recoverFrom } from '../support/etcd/cases.ts';
import { openEtcdFixture } from '../support/etcd/recoveries.ts';
import type { LabFixture } from '../support/lab-fixture.ts';
import { labs, useLab } from '../support/use-lab.ts';

const lab = await useLab(labs['openshift-4.16']);
const NODE = 'master-1';
const policy = { seenFor: '20s' };

/** Closes the fixture after the test, to release the cluster lock for the next one. */
async function withFixture(more: object, work: (fixture: LabFixture) => Promise<void>): Promise<void> {
  const fixture = await openEtcdFixture(policy, more);
  try {
    await work(fixture);
  } finally {
    await fixture[Symbol.asyncDispose]();
  }
}

test('with the configured API endpoint down, the whole recovery goes through a master', async (t) => {
  await withFixture({}, async (fixture) => {
    const original = readFileSync(join(lab.dir, 'cpr.kubeconfig'), 'utf8');
    const unreachable = original.replace(/^(\s+server: https:\/\/[\d.]+):\d+$/m, '$1:6499');
    assert.notEqual(unreachable, original);
    const worker = await fixture.startWorker({ inventory: fixture.inventoryWith(unreachable) });
    const { report } = await recoverFrom(t, fixture, {
      fault: 'etcd-data-lost',
      node: NODE,
      // The diagnosis is not healthy while the endpoint is down.
      afterward: () => worker.kill().then(() => fixture.startWorker()),
    });
    assert.match(report, /API server on master-\d/);
  });
});

test('the API endpoint flaps for a minute after approval: the recovery succeeds and makes each change once', async (t) => {
  await withFixture({}, async (fixture) => {
    await fixture.startWorker();
    await recoverFrom(t, fixture, {
      fault: 'etcd-data-lost',
      node: NODE,
      meanwhile: () => withFault(lab, 'api-endpoint-flapping', NODE, () => sleep(60_000)),
    });
  });
});

test('without SSH, an address change is recovered using only pods', async (t) => {
  const rbac = join(import.meta.dirname, '../../../deploy/rbac/pod-lane/pod-lane.yaml');
  await lab.kubectl(['apply', '-f', rbac]);
  const bin = noSsh();
  try {
    await withFixture({ nodeAccess: 'pod' }, async (fixture) => {
      await fixture.startWorker({ path: bin });
      await recoverFrom(t, fixture, { fault: 'etcd-address-change', node: 'master-0' });
    });
    assert.ok(!existsSync(join(bin, 'used')), 'ssh was never run');
  } finally {
    rmSync(bin, { recursive: true });
    await lab.kubectl(['delete', '--wait=false', '-f', rbac]);
  }
});

/** Creates a directory with a fake ssh that always fails and records that it was run. */
function noSsh(): string {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-no-ssh-'));
  writeFileSync(join(directory, 'ssh'), `#!/bin/sh\n: > '${directory}/used'\nexit 255\n`, { mode: 0o755 });
  return directory;
}
