import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const parent = mkdtempSync(join(tmpdir(), 'cpr-custom-'));
process.on('exit', () => rmSync(parent, { recursive: true, force: true }));
let count = 0;

/** Writes a valid runbook to a new folder, and returns its module. `members` is code that overrides its members. */
export function writeRunbook(members = '', files: Record<string, string> = {}): string {
  const directory = join(parent, String(count++));
  mkdirSync(directory);
  const module = `
    import { copyStep, defineRunbook, nodeReady, once, onEachMaster, scriptCondition, scriptStep, verifyStep } from 'control-plane-recovery';
    const step = (id: string, more = {}) => scriptStep({
      id, title: 'Tune the kernel', script: 'do.sh', changes: { what: 'a limit', from: '1', to: '2' },
      rollback: { script: 'undo.sh', description: 'the limit is reset' }, ...more,
    });
    const verify = verifyStep({ id: 'ready', title: 'Verify the node', until: [nodeReady] });
    const quiet = scriptCondition({ description: 'it is quiet', script: 'check.sh' });
    export const runbook = defineRunbook({
      name: 'Tune', title: 'Tune the masters', platforms: ['openshift'], select: () => true,
      summary: () => ({ problem: 'A limit is too low.', plan: 'Raise the limit.', impact: 'None.' }),
      steps: [step('tune'), verify], ${members}
    });`;
  const all = {
    'runbook.ts': module,
    'do.sh': 'echo done\n',
    'undo.sh': 'echo undone\n',
    'check.sh': 'true\n',
    ...files,
  };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(directory, name), text);
  return join(directory, 'runbook.ts');
}
