import { constants } from 'node:fs';
import { access } from 'node:fs/promises';
import { dirname } from 'node:path';
import { activityInfo, getClient } from '@temporalio/activity';
import { type Check, good, wrong } from '../../domain/check.ts';
import { recoveryWorkflowId, type RunState, type StepState } from '../../domain/run/run.ts';
import { conditionRunner } from '../../domain/run/scripted/plan.ts';
import { sleep } from '../../lib/wait.ts';
import { failure } from '../common/failure.ts';
import { heartbeating } from '../common/heartbeat.ts';
import type { NodeScriptCall } from '../connections/node/transport.ts';
import { scriptHashes } from '../shell/scripts.ts';
import { activitiesOn, type SimulatedActivities } from './activities.ts';
import { onCluster } from './file.ts';
import { type FailingStep, healthyCluster, type SimulatedCluster } from './state.ts';

type Name = keyof SimulatedActivities;

/** Actions are slowed down so that a person can watch and interrupt the run. */
const actionDelayMs = 1_500;
const observationDelayMs = 200;
/** About as long as the API call and the SSH connections to a real cluster take to time out. */
const timeoutMs = 10_000;

/** The activities of simulated clusters. `fileOf`: the file that holds a cluster's state. */
export function createSimulatedActivities(fileOf: (cluster: string) => string): SimulatedActivities {
  const names = Object.keys(activitiesOn(healthyCluster('', {}))) as Name[];
  const scripts = scriptHashes();
  const activity = (name: Name) => (input: { cluster: string; withinMs?: number }) =>
    heartbeating(async (signal) => {
      await sleep(
        /^(observe|read|record|examine|inspect|measure|survey)/.test(name)
          ? observationDelayMs
          : actionDelayMs,
        signal,
      );
      const file = { path: fileOf(input.cluster), name: input.cluster, scripts };
      let waitMs = 0;
      const work = async (cluster: SimulatedCluster): Promise<unknown> => {
        if (cluster.timesOut) waitMs = Math.min(timeoutMs, input.withinMs ?? timeoutMs);
        await failIfRequested(cluster);
        return activitiesOn(cluster)[name](input as never);
      };
      try {
        return markSimulated(await onCluster(file, signal, work), observationDelayMs + waitMs);
      } finally {
        // Wait only after the file is unlocked, so that concurrent calls time out together.
        if (waitMs > 0) await sleep(waitMs, signal);
      }
    });
  // Each name has the type that it has in `activitiesOn`.
  return Object.fromEntries(names.map((name) => [name, activity(name)])) as unknown as SimulatedActivities;
}

/** For custom runbooks. The model cannot know what their scripts would do, so every script condition holds. */
export const simulatedTransport = {
  async run({ script }: NodeScriptCall): Promise<Record<string, string>> {
    if (script === conditionRunner) return { exitCode: '0' };
    await sleep(actionDelayMs);
    return { output: 'the script was not run (simulated)', content: '' };
  },
};

/** Marks every result as simulated, since the readers of a report may not know where it comes from. */
function markSimulated(result: unknown, milliseconds: number): unknown {
  return JSON.parse(JSON.stringify(result), (key, value: unknown) => {
    if (key === 'cost') return { apiCalls: 0, bytes: 0, milliseconds };
    if (typeof value !== 'string') return value;
    if (key === 'source') return `simulated ${value}`;
    // Changes daily, because `KubeletFollowUp` completes only after it has seen a rotated certificate.
    if (key === 'serial') return `${value}-${new Date().toISOString().slice(0, 10)}`;
    return key === 'sentence' ? value.replace(/\.?$/, ' (simulated)$&') : value;
  });
}

/** Throws if the current activity belongs to the step that was set to fail. An activity is not told its step. */
async function failIfRequested(cluster: SimulatedCluster): Promise<void> {
  const { failingStep } = cluster;
  if (!failingStep) return;
  const run = activityInfo().workflowExecution;
  if (run?.workflowId !== recoveryWorkflowId(cluster.name)) return;
  const { steps } = await getClient().workflow.getHandle(run.workflowId, run.runId).query<RunState>('state');
  if (!isDue(failingStep, steps)) return;
  if (--failingStep.times === 0) delete cluster.failingStep;
  throw failure('NodeScriptFailed', 'simulated failure, as requested with "cpr practice fail"');
}

/**
 * Whether the step that is set to fail, or a later one, is running. Later steps count because the named step may
 * already have finished, or may only start a workflow and never access the cluster.
 */
export function isDue({ step }: FailingStep, steps: readonly Pick<StepState, 'id' | 'state'>[]): boolean {
  const first = typeof step === 'number' ? step - 1 : steps.findIndex(({ id }) => id === step);
  return first >= 0 && steps.slice(first).some(({ state }) => state === 'running');
}

/** A practice cluster only needs access to its state file, which may not exist yet. */
export async function checkSimulated(file: string): Promise<Check[]> {
  if ((await canWrite(file)) ?? (await canWrite(dirname(file))))
    return [good('simulated', `Practice cluster: the masters and the API are simulated in ${file}`)];
  return [
    wrong(
      'simulated',
      `The worker cannot write ${file}, the state file of the practice cluster`,
      'Make it writable, or set a different file under `simulated`.',
    ),
  ];
}

/** Undefined if the path does not exist. */
function canWrite(path: string): Promise<boolean | undefined> {
  return access(path, constants.W_OK).then(
    () => true,
    (error: NodeJS.ErrnoException) => (error.code === 'ENOENT' ? undefined : false),
  );
}
