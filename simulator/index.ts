import { heartbeating } from '../activities/heartbeat.ts';
import { scriptHashes } from '../activities/node-scripts/scripts.ts';
import { sleep } from '../lib/wait.ts';
import { activitiesOn, type SimulatedActivities } from './activities.ts';
import { failIfRequested } from './failing-step.ts';
import { onCluster } from './file.ts';
import { healthyCluster, type SimulatedCluster } from './state.ts';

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
        // After the file is unlocked, so that concurrent calls time out together.
        if (waitMs > 0) await sleep(waitMs, signal);
      }
    });
  // Each name has the type that it has in `activitiesOn`.
  return Object.fromEntries(names.map((name) => [name, activity(name)])) as unknown as SimulatedActivities;
}

/** For custom runbooks. The model cannot know what their scripts would do. */
export const simulatedTransport = {
  run: () => sleep(actionDelayMs).then(() => ({ output: 'the script was not run (simulated)' })),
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
