import { replaceCommand } from '../run/choices/replace.ts';
import { mayHaveMadeChanges, stepEffectsOf } from '../run/outcome/run-effects.ts';
import type { RunState } from '../run/run.ts';
import { assignmentsOf } from '../run/scripted/parameters.ts';
import { runbookNamed } from '../runbooks/index.ts';
import { titleOf } from './summaries.ts';

/** The next steps after an unsuccessful run. */
export function nextSteps(state: RunState): string {
  const { cluster, runbook } = state;
  if (!mayHaveMadeChanges(state))
    return `This run made no changes. To propose the plan again, run "${commandOf(state)}".`;
  const { done, failed, undone } = stepEffectsOf(state);
  const isRolledBack = !state.actedBefore && undone.length > 0 && done.length + failed.length === 0;
  const afterRollback = runbookNamed(runbook)?.abort?.afterRollback;
  if (isRolledBack && afterRollback !== undefined) return afterRollback;
  return `${stillToDo(state)}Run "cpr diagnose ${cluster}" to see the cluster's state and any leftovers, and "${commandOf(state)}" to plan the remaining work.`;
}

/** After the point of no return, the remaining steps must still be completed. */
function stillToDo({ plan, steps, pastPointOfNoReturn }: RunState): string {
  const left = steps.filter(({ state }) => ['pending', 'running', 'blocked'].includes(state));
  if (!plan || !pastPointOfNoReturn || left.length === 0) return '';
  return `Still to do: ${left.map(({ id }) => titleOf(plan, id)).join('; ')}. `;
}

/** The command that starts a run of this runbook. */
export function commandOf({
  runbook,
  cluster,
  node,
  replace,
  parameters,
  steps = [],
}: Pick<RunState, 'runbook' | 'cluster'> & Partial<RunState>): string {
  // Once the new machine is in the list of masters, a diagnosis finds it.
  const isRecorded = steps.some(({ id, state }) => id.startsWith('record-') && state === 'done');
  if (replace && node !== undefined && !isRecorded) return replaceCommand(cluster, node, replace);
  const builtIn = runbookNamed(runbook);
  if (builtIn && !builtIn.definition) return `cpr ${builtIn.command} ${cluster}`;
  // A diagnosis would not select this runbook or node again, so the command names both.
  const nodeOption = node === undefined ? '' : ` --node ${node}`;
  const parameterOptions = assignmentsOf(parameters).map((assignment) => ` --param ${assignment}`);
  return `cpr recover ${cluster} --runbook ${runbook}${nodeOption}${parameterOptions.join('')}`;
}
