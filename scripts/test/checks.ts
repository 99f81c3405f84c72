import { resolve } from 'node:path';
import { type Machine, thisMachine } from '../../lab/host/requirements.ts';
import { run } from '../../lib/process.ts';
import { root } from './suite.ts';

interface Check {
  name: string;
  argv: readonly string[];
  /** Why this machine cannot run it, with the remedy. */
  leftOut?: (machine: Machine) => string | undefined;
}

export interface CheckFailure {
  name: string;
  output: string;
}

export const CHECKS: readonly Check[] = [
  { name: 'Format (remedy: npx oxfmt .)', argv: ['oxfmt', '--check', '.'] },
  { name: 'Lint', argv: ['oxlint', '--deny-warnings', '.'] },
  { name: 'ShellCheck and shfmt', argv: [process.execPath, 'scripts/shellcheck.ts'], leftOut: noShellCheck },
  { name: 'Types', argv: ['tsc', '-p', '.'] },
  { name: 'Types of the browser script', argv: ['tsc', '-p', 'client/page/assets'] },
  { name: 'Unused files, exports and dependencies', argv: ['knip', '--no-progress'] },
];

function noShellCheck(machine: Machine): string | undefined {
  return (machine.has('shellcheck') && machine.has('shfmt')) || (machine.has('apt-get') && machine.uid === 0)
    ? undefined
    : 'ShellCheck and shfmt were skipped: install the packages shellcheck and shfmt.';
}

/** A sentence for each check that this machine cannot run. */
export function skippedOn(machine: Machine): string[] {
  return CHECKS.flatMap(({ leftOut }) => leftOut?.(machine) ?? []);
}

/** Runs all checks at the same time. */
export async function checkAll(
  signal?: AbortSignal,
): Promise<{ failures: CheckFailure[]; skipped: string[]; seconds: string }> {
  const began = Date.now();
  const machine = thisMachine();
  const possible = CHECKS.filter(({ leftOut }) => leftOut?.(machine) === undefined);
  const results = await Promise.all(possible.map((check) => outcome(check, signal)));
  const failures = results.filter((result) => result !== undefined);
  return { failures, skipped: skippedOn(machine), seconds: ((Date.now() - began) / 1000).toFixed(1) };
}

async function outcome({ name, argv }: Check, signal?: AbortSignal): Promise<CheckFailure | undefined> {
  const [tool = '', ...args] = argv;
  const path = resolve(root, 'node_modules', '.bin', tool);
  const { code, stdout, stderr } = await run([path, ...args], { cwd: root, signal });
  if (code === 0) return undefined;
  return { name, output: `${stdout}\n${stderr}`.trim() };
}
