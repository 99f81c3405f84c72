import { oneOf } from '../../domain/approvals/input-pattern.ts';
import { refuseFailedRepair } from '../../domain/run/scripted/outage.ts';
import { conditionRunner, type ScriptedPlan } from '../../domain/run/scripted/plan.ts';
import { requireApproval, withdrawPlan } from '../engine/execute/point-of-no-return.ts';
import { type Action, type Changes, type StepContext, upTo } from '../engine/procedure.ts';
import { describeFailure } from '../temporal/failures.ts';

/** What differs between a runbook that must keep a healthy control plane up and one that repairs an outage. */
export interface ScriptRunner {
  beforeRun?: (step: StepContext) => Promise<void>;
  run: Action['run'];
  /** What an abort does after an irreversible script. If absent, it is refused. */
  abortMeans?: string;
  /** `started` lists the actions whose script may have started, in order. */
  rollbackOf: (started: readonly string[]) => Pick<Action, 'rollback' | 'rollbackApplies' | 'alwaysRollBack'>;
  verify: Action['run'];
  /** An action's script and its rollback. */
  changesOf: (name: string) => Changes;
}

type Mode = 'run' | 'rollback';
const eitherMode = oneOf(['run', 'rollback']);

/** The outage may last until the next master is repaired, so only the last verification gets the full soak time. */
const shortSoakMs = 5000;

/** Includes time to observe the cluster and to connect. */
function minutesFor(ms: number): number {
  return Math.ceil(ms / 60_000) + 2;
}

/** Only a plan with script conditions needs time for them. */
function minutesForConditions({ scripts }: ScriptedPlan['pins']): number {
  return conditionRunner in scripts ? 10 : 0;
}

/** For custom runbooks: a master is changed only while the others are healthy. */
export function whileHealthy({ cluster, runbook, pins: params }: ScriptedPlan): ScriptRunner {
  const { runId, scripts, version, masters, parameters, library, actions } = params;
  const conditionMinutes = minutesForConditions(params);
  const inputOf = ({ name }: Pick<StepContext, 'name'>) => ({
    cluster,
    runbook,
    runId,
    scripts,
    version,
    masters,
    parameters,
    library,
    action: actions[name]!,
  });

  const awaitOtherMasters = (step: StepContext, soakMs: number) => {
    // Long enough for the control plane to start on the master that was changed last.
    const timeoutMs = 180_000 + soakMs;
    const options = { ...upTo(minutesFor(timeoutMs)), note: 'check the control plane' };
    return step.activities.awaitOtherMasters({ ...inputOf(step), soakMs, timeoutMs }, options);
  };

  const runScript = (step: StepContext, mode: Mode) => {
    const input = { ...inputOf(step), mode };
    const minutes = minutesFor(input.action.timeoutSeconds * 1000);
    // After a crash, each attempt waits 20 s for the script that is still running.
    const retry = {
      initialInterval: '1s',
      maximumInterval: '10s',
      maximumAttempts: 6 + 2 * minutes,
    } as const;
    return step.activities.runStepScript(input, { ...upTo(minutes + conditionMinutes), retry });
  };

  return {
    async beforeRun(step) {
      await awaitOtherMasters(step, 0);
      requireApproval(step.run);
    },
    run: (step) => runScript(step, 'run'),
    changesOf: (name) => ({ runStepScript: { ...inputOf({ name }), mode: eitherMode } }),
    abortMeans: 'only the steps since the last irreversible one are rolled back',
    rollbackOf: (started) => ({
      async rollback(step) {
        if (!started.includes(step.name))
          return { changed: false, sentence: 'The script had not started, so there is nothing to roll back' };
        // A rollback can be as disruptive as its step. Before the next master is rolled back, the others must stay
        // healthy for the soak time, because the previous rollback may not have taken effect yet.
        const since = started.slice(started.indexOf(step.name));
        const isLastMaster = since.every((name) => actions[name]!.node === actions[step.name]!.node);
        await awaitOtherMasters(step, isLastMaster ? 0 : step.soakMs);
        return await runScript(step, 'rollback');
      },
      // An irreversible step on one master must not keep the next master from being rolled back.
      alwaysRollBack: true,
      rollbackApplies({ name }) {
        if (!started.includes(name)) return true;
        const since = started.slice(started.indexOf(name)).map((each) => actions[each]!);
        return since[0]!.rollback !== undefined && !since.some(({ irreversible }) => irreversible);
      },
    }),
    verify(step) {
      const input = { ...inputOf(step), soakMs: step.soakMs };
      return step.activities.verifyConditions(
        input,
        upTo(minutesFor(input.action.timeoutSeconds * 1000 + input.soakMs) + conditionMinutes),
      );
    },
  };
}

/** For runbooks with `repairsOutage`: nothing waits for the other masters, and a change that does not help is rolled back. */
export function duringOutage({ cluster, runbook, steps, pins: params }: ScriptedPlan): ScriptRunner {
  const { runId, scripts, actions } = params;
  const verifications = steps.filter(({ script }) => !script);
  /** The masters whose last verification has passed. A rollback would bring their outage back. */
  const repaired = new Set<string>();

  const inputOf = (name: string) => ({
    cluster,
    node: actions[name]!.node,
    runId,
    scripts,
    action: actions[name]!,
  });
  const runScript = ({ name, activities }: StepContext, mode: Mode) => {
    const input = { ...inputOf(name), mode };
    return activities.runRepairScript(input, upTo(minutesFor(input.action.timeoutSeconds * 1000)));
  };

  return {
    run: (step) => runScript(step, 'run'),
    changesOf: (name) => ({ runRepairScript: { ...inputOf(name), mode: eitherMode } }),
    rollbackOf: () => ({
      async rollback(step) {
        const { node } = actions[step.name]!;
        if (!repaired.has(node)) return await runScript(step, 'rollback');
        return {
          changed: false,
          kept: true,
          sentence: `The change on ${node} stays, because it was verified`,
        };
      },
      rollbackApplies: ({ name }) => actions[name]!.rollback !== undefined,
    }),
    async verify(step) {
      const action = actions[step.name]!;
      const later = verifications.slice(
        verifications.findIndex(({ id }) => id === `verify-${step.name}`) + 1,
      );
      const soakMs = later.length === 0 ? step.soakMs : Math.min(step.soakMs, shortSoakMs);
      try {
        const options = upTo(minutesFor(action.timeoutSeconds * 1000 + soakMs));
        const result = await step.activities.verifyRepair({ cluster, runbook, action, soakMs }, options);
        if (!later.some(({ target }) => target === action.node)) repaired.add(action.node);
        return result;
      } catch (error) {
        const { type, message } = describeFailure(error);
        if (!action.rollBackOnFailure || type !== 'NotYetHealthy') throw error;
        throw withdrawPlan(step.run, refuseFailedRepair(action.node, message));
      }
    },
  };
}
