import assert from 'node:assert/strict';
import { join } from 'node:path';
import { run, type RunResult } from '../../../lab/host/run.ts';
import type { LabFixture } from './lab-fixture.ts';

/** Runs a `cpr` command, asserts its exit code, and returns its stdout. */
export async function cpr(fixture: LabFixture, args: string[], exitCode = 0): Promise<string> {
  const { code, stdout, stderr } = await runCpr(fixture, args);
  assert.equal(code, exitCode, `cpr ${args.join(' ')}:\n${stdout}\n${stderr}`);
  return stdout;
}

/** Runs a `cpr` command without asserting its exit code. */
export async function runCpr(fixture: LabFixture, args: string[]): Promise<RunResult> {
  const main = join(import.meta.dirname, '../../../client/main.ts');
  const { address, uiUrl } = fixture.temporal.server;
  const env = { TEMPORAL_ADDRESS: address, CPR_WEB_UI: uiUrl, CPR_CONFIG: fixture.inventory };
  return run([process.execPath, main, ...args], { env, timeoutMs: 120_000 });
}
