import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Authority } from '../../../../client/setup/host/certificates.ts';
import { needsChange, type Step } from '../../../../client/setup/step.ts';

export function directoryFor(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-host-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

export async function applyAll(steps: Step[]): Promise<void> {
  for (const step of steps.filter(needsChange)) await step.apply();
}

/** The services' users do not exist on a developer's machine. */
export function withoutOwners(ca: Authority): Authority {
  return { ...ca, issues: ca.issues.map(({ owner: _owner, ...certificate }) => certificate) };
}
