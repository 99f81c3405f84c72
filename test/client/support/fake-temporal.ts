import type { Gateway } from '../../../client/gateway.ts';
import { gatewayOf } from '../../../client/temporal/gateway.ts';
import type { ClustersByQueue } from '../../../workflows/messages.ts';
import { run } from './runs.ts';
import { observing } from './states.ts';
import { named, sessionWith } from './temporal.ts';

interface Behavior {
  /** Type of the recovery that is open. */
  open?: string;
  /** Seconds since a worker polled, by queue. */
  pollers?: Record<string, number>;
  /** Number of task queue descriptions before a new worker is listed. */
  appearsAfter?: number;
  /** How long the oldest task of each queue has waited. */
  backlogSeconds?: number;
  shared?: ClustersByQueue;
  describeQueue?: Error;
  result?: () => Promise<unknown>;
  update?: Error;
  scheduleEvery?: number;
}

interface FakeTemporal {
  gateway: Gateway;
  calls: Record<string, unknown[][]>;
}

/** The part of the SDK's client that the gateway uses. */
export function fakeTemporal(behavior: Behavior = {}): FakeTemporal {
  const calls: FakeTemporal['calls'] = {};
  const record = (name: string, ...args: unknown[]) => void (calls[name] ??= []).push(args);
  const session = sessionWith({
    connection: { close: async () => {} },
    workflow: workflowClient(behavior, record),
    schedule: scheduleClient(behavior, record),
    workflowService: {
      describeTaskQueue: async ({ taskQueue }: { taskQueue: { name: string } }) => {
        record('describeTaskQueue', taskQueue.name);
        if (behavior.describeQueue) throw behavior.describeQueue;
        if (calls['describeTaskQueue']!.length <= (behavior.appearsAfter ?? 0)) return { pollers: [] };
        const { [taskQueue.name]: age } = behavior.pollers ?? { runbooks: 0, 'cluster/lab': 0 };
        const seconds = Math.floor(Date.now() / 1000) - (age ?? 0);
        return {
          pollers: age === undefined ? [] : [{ lastAccessTime: { seconds } }],
          stats: { approximateBacklogAge: { seconds: behavior.backlogSeconds } },
        };
      },
    },
  });
  const patience = { forMs: behavior.appearsAfter === undefined ? 0 : 60_000, everyMs: 1 };
  return { gateway: gatewayOf(session, patience), calls };
}

type Recorder = (name: string, ...args: unknown[]) => void;

function workflowClient({ open, result, update, shared = {} }: Behavior, record: Recorder) {
  return {
    start: async (type: string, options: unknown) => {
      if (type === 'SharedQueues') return { result: async () => shared };
      record('start', type, options);
      if (open) throw named('WorkflowExecutionAlreadyStartedError');
      return { firstExecutionRunId: 'new-run', result: result ?? (async () => ({})) };
    },
    getHandle: () => ({
      describe: async () => ({
        type: open,
        workflowId: run.workflowId,
        runId: run.runId,
        status: { name: 'RUNNING' },
        startTime: run.startedAt,
      }),
      query: async () => observing(),
      startUpdate: async (definition: unknown, options: unknown) => {
        record('update', definition, options);
        if (update) throw update;
        return { result: async () => ({ have: 1, need: 1, sentence: 'Approved.' }) };
      },
    }),
  };
}

function scheduleClient({ scheduleEvery }: Behavior, record: Recorder) {
  const described = {
    scheduleId: 'health-check/lab',
    spec: { intervals: [{ every: scheduleEvery, offset: 0 }] },
    state: { paused: true },
    info: { recentActions: [], nextActionTimes: [] },
  };
  return {
    create: async (options: unknown) => {
      record('schedule.create', options);
      if (scheduleEvery !== undefined) throw named('ScheduleAlreadyRunning');
    },
    getHandle: () => ({
      describe: async () => {
        if (scheduleEvery === undefined) throw named('ScheduleNotFoundError');
        return described;
      },
      update: async (change: (previous: unknown) => { spec: typeof described.spec }) => {
        const changed = change(described);
        record('schedule.update', changed);
        described.spec = changed.spec;
      },
    }),
  };
}
