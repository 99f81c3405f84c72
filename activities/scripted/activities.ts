import { activityInfo } from '@temporalio/activity';
import type { Observation } from '../../domain/cluster/observation.ts';
import { type ActivityResult, type RunRef, verifiedResult } from '../../domain/run/activities.ts';
import type { VerificationResult, WaitText } from '../../domain/run/postconditions/postcondition.ts';
import type { DecisionInput } from '../../domain/run/runbook.ts';
import {
  checkMayChange,
  evaluateConditions,
  type ScriptResults,
} from '../../domain/run/scripted/conditions.ts';
import { refuse } from '../../domain/run/scripted/decide.ts';
import type { AnyCondition } from '../../domain/run/scripted/definition.ts';
import { customReads, withGatheredFields } from '../../domain/run/scripted/observation.ts';
import { resolveParameters } from '../../domain/run/scripted/parameters.ts';
import { type PlannedAction, scriptRunner } from '../../domain/run/scripted/plan.ts';
import { conditionsOnOthers, stepsOf } from '../../domain/run/scripted/structure.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import type { ObserveOptions } from '../cluster/control-plane/observe-control-plane.ts';
import { failure, messageOf } from '../common/failure.ts';
import { heartbeating } from '../common/heartbeat.ts';
import { redact } from '../common/redact.ts';
import { type SoakTimes, waitUntilStable } from '../common/wait-until-stable.ts';
import type { NodeTransport } from '../connections/node/transport.ts';
import { type Catalog, decideLoaded, describeMissing, hashesOf, type LoadedRunbook } from './catalog.ts';
import { withScriptResults } from './conditions.ts';
import { copyFile } from './copy-file.ts';
import { type ScriptContext, textToRun } from './script-text.ts';

interface Dependencies {
  catalog: Catalog;
  observe: (input: { cluster: string } & ObserveOptions) => Promise<Observation>;
  usesPods: (cluster: string) => boolean;
  transportOf: (cluster: string) => Pick<NodeTransport, 'run'>;
}

interface ActionInput extends Omit<RunRef, 'node'>, ScriptContext {
  runbook: string;
  version: string | undefined;
  masters: number;
  action: PlannedAction;
}

type ScriptInput = ActionInput & { mode: 'run' | 'rollback' };
type DecideInput = DecisionInput & { cluster: string; runbook: string };

export type ScriptedActivities = ReturnType<typeof createScriptedActivities>;

const POLL_MS = 3000;

/** The activities of all scripted runbooks. A runbook's own code runs only here, so editing it cannot break a replay. */
export function createScriptedActivities(dependencies: Dependencies) {
  const { catalog } = dependencies;
  return {
    listRunbooks: async (_input: { cluster: string }) => ({
      names: catalog.runbooks.map(({ name }) => name),
      errors: catalog.errors,
      parameters: Object.fromEntries(
        catalog.runbooks.map(({ name, definition }) => [name, definition.parameters ?? {}]),
      ),
    }),
    async decideScripted(input: DecideInput): Promise<Verdict> {
      const runbook = catalog.runbooks.find(({ name }) => name === input.runbook);
      const severity = runbook?.definition.severity;
      return { ...(await decide(dependencies, runbook, input)), ...(severity && { severity }) };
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

async function decide(
  dependencies: Dependencies,
  runbook: LoadedRunbook | undefined,
  input: DecideInput,
): Promise<Verdict> {
  const { cluster, runId, request } = input;
  if (!runbook) return refuse('RunbookUnavailable', describeMissing(dependencies.catalog, input.runbook), []);
  if (dependencies.usesPods(cluster)) {
    const because = `${cluster} is reached through pods, so a script that stops the kubelet or the API server could not be rolled back`;
    return refuse('RunbookNotApplicable', because, []);
  }
  const { parameters } = request;
  return await withScriptResults(
    (results) => decideLoaded(runbook, input, results),
    () => conditionContext(dependencies, runbook, { cluster, runId, parameters, scripts: hashesOf(runbook) }),
    ({ kind }) => kind === 'refuse',
  );
}

async function runStepScript(
  dependencies: Dependencies,
  input: ScriptInput,
  signal: AbortSignal,
): Promise<ActivityResult> {
  const { cluster, runId, scripts, mode, action } = input;
  const { node, step, timeoutSeconds, args = [], copy } = action;
  const transport = dependencies.transportOf(cluster);
  // A rollback without conditions needs only its own script to be unchanged, so that a run can be aborted after its
  // runbook was fixed.
  const needsDefinition = mode === 'run' || action.rollbackChecksOthers;
  const conditions = needsDefinition ? conditionsOnOthers(approvedStep(dependencies, input), mode) : [];
  if (copy) {
    await requireSafeToChange(dependencies, input, conditions);
    return await copyFile(transport, { ...copy, node, mode, runId, scripts }, signal);
  }
  const name = (mode === 'run' ? action.script : action.rollback) ?? '';
  const prepared = textToRun(loadedRunbook(dependencies, input), name, input);
  if ('changed' in prepared)
    throw notStarted('RunbookChanged', `${prepared.changed} has changed since the plan was approved`);
  await requireSafeToChange(dependencies, input, conditions);
  const { output } = await transport.run({
    node,
    runId,
    script: scriptRunner,
    approved: scripts,
    args: [node, mode, step, name, String(timeoutSeconds), ...args],
    input: prepared.text,
    timeoutMs: (timeoutSeconds + 45) * 1000,
    signal,
  });
  return { changed: true, sentence: output ? `${node}: ${redact(output, 300)}` : `Ran ${name} on ${node}` };
}

/** The checks are part of the activity that makes the change, because it may have waited for a worker. */
async function requireSafeToChange(
  dependencies: Dependencies,
  input: ScriptInput,
  conditions: readonly AnyCondition[],
): Promise<void> {
  const { missing } = await evaluate(dependencies, input, conditions, 'other masters');
  if (missing.length === 0) missing.push(...(await checkOtherMasters(dependencies, input)).missing);
  if (missing.length > 0) throw notStarted('PreconditionFailed', missing.join('; '));
}

async function verifyConditions(
  dependencies: Dependencies,
  input: ActionInput & { soakMs: number },
): Promise<ActivityResult> {
  const { runbook, action, soakMs } = input;
  const step = approvedStep(dependencies, input);
  if (step.kind !== 'verify')
    throw failure('RunbookChanged', `${runbook} no longer verifies in step ${step.id}`);
  const { proofs } = await waitFor(
    `for the checks on ${action.node} to pass`,
    () => evaluate(dependencies, input, step.until, 'target'),
    soakMs,
    action.timeoutSeconds * 1000 + soakMs,
  );
  return { ...verifiedResult(proofs), proofs };
}

/** Observes the cluster, and evaluates conditions of the runbook. One that throws does not hold. */
async function evaluate(
  dependencies: Dependencies,
  input: ActionInput,
  conditions: readonly AnyCondition[],
  on: 'target' | 'other masters',
): Promise<VerificationResult> {
  if (conditions.length === 0) return { proofs: [], missing: [] };
  const context = conditionContext(dependencies, loadedRunbook(dependencies, input), input);
  const observation = withGatheredFields(
    await dependencies.observe({ cluster: input.cluster, ...customReads }),
  );
  const target = targetIn(observation, input);
  const masters = on === 'target' ? [target] : observation.masters.filter((master) => master !== target);
  const evaluateWith = (scriptResults: ScriptResults) => {
    try {
      const results = masters.map((master) =>
        evaluateConditions(conditions, master, observation, {
          parameters: context.parameters,
          scriptResults,
        }),
      );
      return {
        proofs: results.flatMap(({ proofs }) => proofs),
        missing: results.flatMap(({ missing }) => missing),
      };
    } catch (error) {
      return { proofs: [], missing: [`a condition of ${input.runbook} failed: ${messageOf(error)}`] };
    }
  };
  return await withScriptResults(evaluateWith, () => context);
}

/** Conditions run without an approval, so they get only values that the runbook accepts. */
function conditionContext(
  { transportOf }: Dependencies,
  runbook: LoadedRunbook,
  { cluster, runId, scripts, parameters }: Pick<ActionInput, 'cluster' | 'runId' | 'scripts' | 'parameters'>,
) {
  const { name, definition } = runbook;
  const resolved = resolveParameters(definition.parameters, parameters);
  if ('errors' in resolved) throw notStarted('PreconditionFailed', resolved.errors.join('; '));
  const library = definition.library && `${name}/${definition.library}`;
  return { runbook, runId, scripts, library, parameters: resolved.values, transport: transportOf(cluster) };
}

async function checkOtherMasters(dependencies: Dependencies, input: ActionInput) {
  const observation = await dependencies.observe({ cluster: input.cluster });
  const master = targetIn(observation, input);
  // The check is skipped for a single master. That count was confirmed during planning, and may be impossible to
  // confirm while a step has stopped the master.
  const found = input.masters === 1 ? undefined : checkMayChange(master, observation);
  return { missing: found ? [found.because] : [] };
}

function targetIn(observation: Observation, { action: { node } }: ActionInput) {
  const master = observation.masters.find(({ name }) => name === node);
  if (!master) throw failure('UnknownNode', `${node} is no longer in the inventory`);
  return master;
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

function approvedStep(dependencies: Dependencies, input: ActionInput) {
  const loaded = loadedRunbook(dependencies, input);
  const step = stepsOf(loaded.definition).find(({ id }) => id === input.action.step);
  if (step && loaded.version === input.version) return step;
  throw notStarted(
    'RunbookChanged',
    `${loaded.name} or one of its scripts has changed since the plan was approved`,
  );
}

/** An earlier attempt may have started the script and lost its response. */
function notStarted(type: 'RunbookChanged' | 'PreconditionFailed', message: string): Error {
  return failure(type, message, { unbegun: activityInfo().attempt === 1 });
}
