import assert from 'node:assert/strict';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { run, type RunResult } from '../../../lib/process.ts';
import { recoveryWorkflowId } from '../../../workflows/messages.ts';
import type { Recovery } from '../../temporal/support/recoveries.ts';
import type { LabFixture } from './lab-fixture.ts';
import { mainOf } from './product.ts';

/** Runs a `cpr` command, asserts its exit code, and returns its stdout. */
export async function cpr(fixture: LabFixture, args: string[], exitCode = 0): Promise<string> {
  const { code, stdout, stderr } = await runCpr(fixture, args);
  assert.equal(code, exitCode, `cpr ${args.join(' ')}:\n${stdout}\n${stderr}`);
  return stdout;
}

/** Runs a `cpr` command without asserting its exit code. */
export async function runCpr(fixture: LabFixture, args: string[]): Promise<RunResult> {
  const { address, uiUrl } = fixture.temporal.server;
  const env = { TEMPORAL_ADDRESS: address, CPR_WEB_UI: uiUrl, CPR_CONFIG: fixture.inventory };
  return run([process.execPath, mainOf('client'), ...args], { env, timeoutMs: 120_000 });
}

/** The findings of `cpr diagnose`. */
async function diagnose(fixture: LabFixture): Promise<Finding[]> {
  const { stdout } = await runCpr(fixture, ['diagnose', fixture.lab.name, '-o', 'json']);
  return (JSON.parse(stdout) as { findings: Finding[] }).findings;
}

/** Diagnoses until `holds` accepts the findings, and returns them. */
export async function untilFindings(
  fixture: LabFixture,
  expected: string,
  holds: (findings: Finding[]) => boolean,
): Promise<Finding[]> {
  let findings: Finding[] = [];
  const probe = async () => {
    findings = await diagnose(fixture);
    return holds(findings) || findings.map(({ code, sentence }) => `${code}: ${sentence}`).join('\n');
  };
  await waitUntil(`the diagnosis is ${expected}`, probe, { withinMs: 150_000 });
  return findings;
}

/** The lab's newest recovery, such as the one that `cpr recover` started. */
export function recoveryOf({ temporal, lab }: LabFixture): Recovery {
  return temporal.client.workflow.getHandle(recoveryWorkflowId(lab.name)) as Recovery;
}
