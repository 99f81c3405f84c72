import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { digestOf } from '../../lib/digest.ts';
import { planRunbook, simulateCluster } from '../../sdk/testing.ts';
import { releasedHashes } from '../support/released.ts';
import { writeTutorialFiles } from '../support/tutorial.ts';

// A checkout has no dist/, which is where the package's name leads.
registerHooks({
  resolve: (specifier, context, next) =>
    specifier === 'control-plane-recovery/testing'
      ? { url: new URL('../../sdk/testing.ts', import.meta.url).href, shortCircuit: true }
      : next(specifier, context),
});

for (const name of ['rolling-restart', 'rotate-encryption-key'])
  describe(`the example ${name}`, async () => {
    await import(`../../examples/${name}/runbook.test.ts`);
  });

describe("the tutorial's own runbook", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-tutorial-'));
  after(() => rmSync(directory, { recursive: true }));
  writeTutorialFiles(directory);
  await import(join(directory, 'free-disk/runbook.test.ts'));
});

it('the example of 0.4.0 has the digest that it had then, given the same runner script', () => {
  const module = new URL('../../examples/rolling-restart/runbook.ts', import.meta.url);
  const verdict = planRunbook(module, simulateCluster('kubeadm'));
  assert.equal(verdict.kind, 'proceed');
  verdict.plan.pins.scripts['run-step.sh'] = releasedHashes('0.4.0')['run-step.sh']!;
  assert.equal(digestOf(verdict.plan), 'e99d6e487d0dc0326bb11d0fa41d5b71d8b464716fad8d2825354fadff933dd5');
});
