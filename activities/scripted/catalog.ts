import { hash } from 'node:crypto';
import { decideRunbook } from '../../domain/run/decide.ts';
import type { DecisionInput, Runbook } from '../../domain/run/runbook.ts';
import { refuse, type ScriptedDecision } from '../../domain/run/scripted/decide.ts';
import {
  type ScriptedDefinition,
  type ScriptedPlan,
  scriptRunner,
} from '../../domain/run/scripted/definition.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import { digestOf } from '../../lib/digest.ts';
import { messageOf } from '../common/failure.ts';
import { scriptHashes } from '../shell/scripts.ts';

/** The scripted runbooks of a worker, as they were when it started. */
export interface Catalog {
  runbooks: LoadedRunbook[];
  /** Why other modules or runbooks are not available, one sentence each. */
  errors: string[];
}

export interface LoadedRunbook extends Runbook<ScriptedPlan, ScriptedDecision> {
  definition: ScriptedDefinition;
  file: string;
  version: string;
  /** The text of each script, by `<runbook>/<file>`. */
  scripts: Record<string, string>;
}

export function describeMissing({ errors }: Catalog, name: string): string {
  return [`the worker has no runbook ${name}`, ...errors].join('. ');
}

/** An error in the runbook's own code is a refusal, because a retry would not help. */
export function decideLoaded(runbook: LoadedRunbook, input: Omit<DecisionInput, 'scripts'>): Verdict {
  const own = Object.entries(runbook.scripts).map(([name, text]) => [name, hash('sha256', text)] as const);
  const scripts = { ...Object.fromEntries(own), [scriptRunner]: scriptHashes()[scriptRunner] };
  try {
    return decideRunbook(runbook, { ...input, scripts, version: runbook.version }, digestOf);
  } catch (error) {
    const fact = messageOf(error);
    return refuse('RunbookUnavailable', `${runbook.name} failed to make a plan: ${fact}`, [
      { fact, source: runbook.file },
    ]);
  }
}
