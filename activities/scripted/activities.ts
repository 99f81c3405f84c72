import { hash } from 'node:crypto';
import { activityInfo } from '@temporalio/activity';
import type { Observation } from '../../domain/cluster/observation.ts';
import { type ActivityResult, type RunRef, verifiedResult } from '../../domain/run/activities.ts';
import type { WaitText } from '../../domain/run/postconditions/postcondition.ts';
import type { DecisionInput } from '../../domain/run/runbook.ts';
import { checkMayChange, evaluateConditions } from '../../domain/run/scripted/conditions.ts';
import { refuse } from '../../domain/run/scripted/decide.ts';
import { type PlannedAction, scriptRunner } from '../../domain/run/scripted/definition.ts';
import { failure, messageOf } from '../common/failure.ts';
import { heartbeating } from '../common/heartbeat.ts';
import { redact } from '../common/redact.ts';
import { type SoakTimes, waitUntilStable } from '../common/wait-until-stable.ts';
import type { NodeTransport } from '../connections/node/transport.ts';
import { type Catalog, decideLoaded, describeMissing } from './catalog.ts';

interface Dependencies {
  catalog: Catalog;
  observe: (input: { cluster: string }) => Promise<Observation>;
  usesPods: (cluster: string) => boolean;
  transportOf: (cluster: string) => Pick<NodeTransport, 'run'>;
}

interface ActionInput extends Omit<RunRef, 'node'> {
  runbook: string;
  version: string | undefined;
  masters: number;
  action: PlannedAction;
}

type ScriptInput = ActionInput & { mode: 'run' | 'rollback' };

export type ScriptedActivities = ReturnType<typeof createScriptedActivities>;

const POLL_MS = 3000;

/** The activities of all scripted runbooks. A runbook's own code runs only here, so editing it cannot break a replay. */
export function createScriptedActivities(dependencies: Dependencies) {
  const { catalog } = dependencies;
  return {
    listRunbooks: async (_input: { cluster: string }) => ({
      names: catalog.runbooks.map(({ name }) => name),
      errors: catalog.errors,
    }),
    async decideScripted(input: DecisionInput & { cluster: string; runbook: string }) {
      const runbook = catalog.runbooks.find(({ name }) => name === input.runbook);
      if (!runbook) return refuse('RunbookUnavailable', describeMissing(catalog, input.runbook), []);
      if (!dependencies.usesPods(input.cluster)) return decideLoaded(runbook, input);
      const because = `${input.cluster} is reached through pods, so a script that stops the kubelet or the API server could not be rolled back`;
      return refuse('RunbookNotApplicable', because, []);
    },
    awaitOtherMasters: (input: ActionInput & SoakTimes) =>
      waitFor(
        'until the master can be changed safely',
        () => checkOtherMasters(dependencies, input),
        input.soakMs,
        input.timeoutMs,
      ),
    runStepScript: (input: ScriptInput) =>
      heartbeating((signal) => runStepScript(dependencies, input, signal)),
    verifyConditions: (input: ActionInput & { soakMs: number }) => verifyConditions(dependencies, input),
  };
}

async function runStepScript(
  dependencies: Dependencies,
  input: ScriptInput,
  signal: AbortSignal,
): Promise<ActivityResult> {
  const { cluster, runId, scripts, mode, action } = input;
  const { node, step, timeoutSeconds, args = [] } = action;
  const name = (mode === 'run' ? action.script : action.rollback) ?? '';
  // A rollback needs only its own script to be unchanged, so that a run can be aborted after its runbook was fixed.
  const text = (mode === 'run' ? approvedRunbook : loadedRunbook)(dependencies, input).scripts[name];
  if (text === undefined || hash('sha256', text) !== scripts[name])
    throw notStarted('RunbookChanged', `${name} has changed since the plan was approved`);
  // The activity may have waited for a worker since `awaitOtherMasters`.
  const { missing } = await checkOtherMasters(dependencies, input);
  if (missing.length > 0) throw notStarted('PreconditionFailed', missing.join('; '));
  const { output } = await dependencies.transportOf(cluster).run({
    node,
    runId,
    script: scriptRunner,
    approved: scripts,
    args: [node, mode, step, name, String(timeoutSeconds), ...args],
    input: text,
    timeoutMs: (timeoutSeconds + 45) * 1000,
    signal,
  });
  return { changed: true, sentence: output ? `${node}: ${redact(output, 300)}` : `Ran ${name} on ${node}` };
}

async function verifyConditions(
  dependencies: Dependencies,
  input: ActionInput & { soakMs: number },
): Promise<ActivityResult> {
  const { runbook, action, soakMs } = input;
  const step = approvedRunbook(dependencies, input).definition.steps.find(({ id }) => id === action.step);
  if (step?.kind !== 'verify')
    throw failure('RunbookChanged', `${runbook} no longer has the step ${action.step}`);
  const check = async () => {
    const { master, observation } = await observeTarget(dependencies, input);
    try {
      return evaluateConditions(step.until, master, observation);
    } catch (error) {
      return { proofs: [], missing: [`a condition of ${runbook} failed: ${messageOf(error)}`] };
    }
  };
  const { proofs } = await waitFor(
    `for the checks on ${action.node} to pass`,
    check,
    soakMs,
    action.timeoutSeconds * 1000 + soakMs,
  );
  return { ...verifiedResult(proofs), proofs };
}

async function checkOtherMasters(dependencies: Dependencies, input: ActionInput) {
  const { master, observation } = await observeTarget(dependencies, input);
  // The check is skipped for a single master. That count was confirmed during planning, and may be impossible to
  // confirm while a step has stopped the master.
  const found = input.masters === 1 ? undefined : checkMayChange(master, observation);
  return { missing: found ? [found.because] : [] };
}

async function observeTarget({ observe }: Dependencies, { cluster, action: { node } }: ActionInput) {
  const observation = await observe({ cluster });
  const master = observation.masters.find(({ name }) => name === node);
  if (!master) throw failure('UnknownNode', `${node} is no longer in the inventory`);
  return { master, observation };
}

function waitFor<Result extends { missing: string[] }>(
  goal: WaitText,
  check: () => Promise<Result>,
  soakMs: number,
  timeoutMs: number,
) {
  return heartbeating((signal) =>
    waitUntilStable(check, (missing) => failure('NotYetHealthy', missing), {
      goal,
      soakMs,
      timeoutMs,
      pollMs: POLL_MS,
      signal,
    }),
  );
}

function loadedRunbook({ catalog }: Dependencies, { runbook }: ActionInput) {
  const loaded = catalog.runbooks.find(({ name }) => name === runbook);
  if (!loaded) throw notStarted('RunbookChanged', describeMissing(catalog, runbook));
  return loaded;
}

function approvedRunbook(dependencies: Dependencies, input: ActionInput) {
  const loaded = loadedRunbook(dependencies, input);
  if (loaded.version === input.version) return loaded;
  throw notStarted(
    'RunbookChanged',
    `${loaded.name} or one of its scripts has changed since the plan was approved`,
  );
}

/** An earlier attempt may have started the script and lost its response. */
function notStarted(type: 'RunbookChanged' | 'PreconditionFailed', message: string): Error {
  return failure(type, message, { unbegun: activityInfo().attempt === 1 });
}
