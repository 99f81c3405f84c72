import { filesOf, readScript, scriptInput } from '../../../activities/shell/scripts.ts';
import type { NodeScriptName } from '../../../domain/run/node-scripts.ts';
import { mustRun } from '../../../lib/process.ts';
import type { FakeNode } from './fakes/node.ts';

/** Runs shell code in place of a node script, with that script's libraries, on OpenShift. Returns its output. */
export async function withLibrariesOf(on: FakeNode, script: NodeScriptName, shell: string): Promise<string> {
  const libraries = filesOf(script).slice(0, -1).map(readScript).join('');
  const call = { runId: 'r1', step: 's', nonce: '1', platform: 'openshift' as const, args: [], input: '' };
  on.write('fake/script', scriptInput(`${libraries}\nNODE=master-1\n{\n${shell}\n} >&3`, call).join(''));
  const env = { CPR_ROOT: on.root, CPR_BIN: `${on.root}/bin`, PATH: process.env['PATH'] ?? '' };
  const { stdout } = await mustRun(['bash', `${on.root}/fake/script`], { env });
  if (stdout.includes('@@cpr-result')) throw new Error(atob(stdout.trim().split(' ').at(-1)!));
  return stdout.replaceAll(/^@@cpr-.*\n/gm, '');
}
