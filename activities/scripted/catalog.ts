import { hash } from 'node:crypto';
import type { Observation } from '../../domain/cluster/observation.ts';
import { decideRunbook } from '../../domain/run/decide.ts';
import type { DecisionInput, Runbook } from '../../domain/run/runbook.ts';
import type { ScriptResults } from '../../domain/run/scripted/conditions.ts';
import { refuse, type ScriptedDecision } from '../../domain/run/scripted/decide.ts';
import type { ScriptedDefinition } from '../../domain/run/scripted/definition.ts';
import { withGatheredFields } from '../../domain/run/scripted/observation.ts';
import {
  conditionRunner,
  fileCopier,
  type ScriptedPlan,
  scriptRunner,
} from '../../domain/run/scripted/plan.ts';
import { proposableAmong, type WithProposable } from '../../domain/run/scripted/proposals.ts';
import { scriptConditionsOf, stepsOf } from '../../domain/run/scripted/structure.ts';
import { pinScripts } from '../../domain/run/step.ts';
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
export function decideLoaded(
  runbook: LoadedRunbook,
  input: Omit<DecisionInput, 'scripts'>,
  scriptResults: ScriptResults,
): Verdict<ScriptedPlan> {
  const { version } = runbook;
  const observation = withGatheredFields(input.observation);
  try {
    const scripts = hashesOf(runbook);
    return decideRunbook(runbook, { ...input, observation, scripts, version, scriptResults }, digestOf);
  } catch (error) {
    const fact = messageOf(error);
    return refuse('RunbookUnavailable', `${runbook.name} failed to make a plan: ${fact}`, [
      { fact, source: runbook.file },
    ]);
  }
}

/** The runbook's own scripts, and the node scripts that it needs. */
export function hashesOf({ scripts, definition }: LoadedRunbook): Record<string, string> {
  const runners = [
    scriptRunner,
    ...(scriptConditionsOf(definition).length > 0 ? [conditionRunner] : []),
    ...(stepsOf(definition).some(({ kind }) => kind === 'copy') ? [fileCopier] : []),
  ];
  const own = Object.entries(scripts).map(([name, text]) => [name, hash('sha256', text)] as const);
  return { ...Object.fromEntries(own), ...pinScripts(scriptHashes(), runners) };
}

/** Tells a health check which runbooks it may propose. A site that has none then needs no further activity. */
export function withProposable<Input extends { cluster: string; briefIfWell?: boolean }>(
  observe: (input: Input) => Promise<Observation>,
  catalog: Catalog,
) {
  return async (input: Input): Promise<Observation & WithProposable> => {
    const observation = await observe(input);
    const proposable = proposableAmong(catalog.runbooks.map(({ definition }) => definition));
    return input.briefIfWell && proposable.length > 0 ? { ...observation, proposable } : observation;
  };
}
