import { hash } from 'node:crypto';
import { environmentOf, validateParameters } from '../../domain/run/scripted/parameters.ts';
import type { ScriptedParameters } from '../../domain/run/scripted/plan.ts';
import { shellWord } from '../../domain/shell.ts';
import { failure } from '../common/failure.ts';
import type { LoadedRunbook } from './catalog.ts';

export type ScriptContext = Pick<ScriptedParameters, 'scripts'> & {
  [Key in 'parameters' | 'library']?: ScriptedParameters[Key] | undefined;
};

/**
 * The text that a master runs for one of a runbook's scripts. The parameters and the library are put at the start of
 * the script's first line, so that Bash's errors have the right line numbers.
 */
export function textToRun(
  runbook: Pick<LoadedRunbook, 'scripts'>,
  name: string,
  { scripts, parameters = {}, library }: ScriptContext,
): { text: string } | { changed: string } {
  // Only signed approvals are verified by the worker, so the input of an activity is not trusted.
  const error = validateParameters(parameters);
  if (error !== undefined) throw failure('PreconditionFailed', error);
  const changed = (library === undefined ? [name] : [name, library]).find((file) => {
    const text = Object.hasOwn(runbook.scripts, file) ? runbook.scripts[file] : undefined;
    return text === undefined || hash('sha256', text) !== scripts[file];
  });
  if (changed !== undefined) return { changed };
  const commands = Object.entries(environmentOf(parameters)).map(
    ([variable, value]) => `export ${variable}=${shellWord(value)}`,
  );
  if (library !== undefined) {
    const encoded = Buffer.from(runbook.scripts[library]!).toString('base64');
    // The assignment fails if base64 does, and the script then does not run without its library.
    commands.push(`CPR_LIBRARY=$(base64 -d <<<${encoded})`, 'source <(printf %s "$CPR_LIBRARY")');
  }
  return { text: [...commands, runbook.scripts[name]].join('; ') };
}
