import {
  condition,
  defineSignal,
  proxyActivities,
  setHandler,
  upsertSearchAttributes,
} from '@temporalio/workflow';
import type { Activities } from '../../../activities/contract.ts';
import { clusterQueue } from '../../../workflows/messages.ts';

/** A workflow that uses only what the worker itself provides: queues, heartbeats, search attributes and signals. */
export const go = defineSignal('go');

interface ProbeInput {
  /** The cluster whose queue is used. */
  queue: string;
  /** The cluster named in the request. */
  cluster: string;
  /** Wait for the signal `go` first. */
  wait?: boolean;
}

export async function Probe({ queue, cluster, wait = false }: ProbeInput): Promise<string> {
  let going = !wait;
  setHandler(go, () => {
    going = true;
  });
  upsertSearchAttributes({ ClusterId: [cluster], RunbookPhase: ['observing'] });
  const { diagnoseObservation } = proxyActivities<Activities>({ startToCloseTimeout: '5s' });
  const findings = await diagnoseObservation({ observation: {} as never, open: {} as never });
  await condition(() => going);
  const { restartKubelet } = proxyActivities<Activities>({
    taskQueue: clusterQueue(queue),
    startToCloseTimeout: '60s',
    heartbeatTimeout: '5s',
    retry: { initialInterval: '100ms' },
  });
  const { sentence } = await restartKubelet({
    cluster,
    node: 'master-1',
    runId: 'run',
    scripts: {},
    attempt: 1,
  });
  return `${findings.length} findings; ${sentence}`;
}

/** The signal handler never returns, like a task starved of CPU, so the last line has not run when it times out. */
export async function Spin(): Promise<void> {
  await new Promise<void>((wake) => {
    setHandler(go, () => {
      wake();
      for (;;);
    });
  });
  upsertSearchAttributes({ RunbookPhase: ['closed'] });
}
