import type { Plan } from './plan.ts';
import type { AnyDecisionInput, ProposalRules, Runbook } from './runbook.ts';
import { decideScripted, type ScriptedDecision } from './scripted/decide.ts';
import type { ScriptedDefinition } from './scripted/definition.ts';
import { outageRunbook } from './scripted/outage.ts';
import { scriptedRunbook, type ScriptedRunbook } from './scripted/runbook.ts';

/** A built-in runbook that decides and plans for itself. */
type Definition<P extends Plan, Input extends AnyDecisionInput, Detail> = Omit<
  Runbook<P, Input, Detail>,
  'command' | 'proposal' | 'definition'
> & {
  /** Defaults to `recover`. */
  command?: Runbook['command'];
  proposal?: ProposalRules<NoInfer<{ [Key in keyof Input]: unknown }>>;
};

export function defineRunbook<P extends Plan, Input extends AnyDecisionInput, Detail extends string = never>(
  definition: Definition<P, Input, Detail>,
): Runbook<P, Input, Detail>;
export function defineRunbook(definition: ScriptedDefinition & { repairsOutage: true }): ScriptedRunbook;
/**
 * Defines a runbook. The engine adds the cluster's lock, the standard preflight checks, script hashes, approvals, crash
 * recovery, pauses, rollback, notifications and the report.
 */
export function defineRunbook(definition: ScriptedDefinition): Runbook;
export function defineRunbook(definition: ScriptedDefinition | Omit<Runbook, 'command'>): Runbook {
  if ('decide' in definition) return { command: 'recover', ...definition };
  if (definition.repairsOutage) return outageRunbook(definition);
  const { name, title } = definition;
  return {
    ...scriptedRunbook(name),
    title,
    definition,
    decide: (input: ScriptedDecision) => decideScripted(definition, input),
  };
}
