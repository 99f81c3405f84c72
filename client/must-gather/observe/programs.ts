import { timeOf } from '../../../activities/cluster/control-plane/parse/objects.ts';
import { parsedReading } from '../../../activities/cluster/control-plane/readings.ts';
import { recentErrors } from '../../../activities/cluster/logs/error-log.ts';
import { exitErrorIn } from '../../../activities/cluster/logs/exit-error.ts';
import { redact, verbatim } from '../../../activities/common/redact.ts';
import type {
  ContainerStatus,
  ObjectMeta,
  PodObject,
} from '../../../activities/connections/objects/objects.ts';
import {
  componentOfPod,
  type ContainerState,
  type Exit,
  type LoggedError,
} from '../../../domain/cluster/host/programs.ts';
import type { MasterObservation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import type { Collected } from '../read/collect.ts';
import { type ContainerLog, exitErrorOf, lastLineMs } from '../read/logs/container-logs.ts';
import { type KubeletLog, timeNear } from '../read/logs/kubelet-log.ts';
import { objectsOf } from './objects.ts';

const source = 'namespaces/*/pods';
const WINDOW_MS = 10 * 60_000;
/** `oc` fetches the logs one after another. */
const TOLERANCE_MS = 60_000;

interface GatheredMaster {
  name: string;
  at: string;
  /** False if the kubelet has stopped reporting, so that the status of its pods is stale. */
  isReporting: boolean;
  kubeletLog: KubeletLog | undefined;
}

/** The state and errors of a master's programs, from pod status and logs. */
export function observePrograms(
  collected: Collected,
  master: GatheredMaster,
): Pick<MasterObservation, 'programs' | 'podLogs'> {
  const { name, at, isReporting, kubeletLog } = master;
  const isOwn = (pod: string) => componentOfPod(pod, name) !== undefined;
  const pods = objectsOf(collected, 'Pod').filter(
    ({ metadata }) => isReporting && isOwn(metadata?.name ?? ''),
  );
  const logs = [...collected.containerLogs.current].filter(([pod]) => isOwn(pod));
  const untilMs = logsCollectedMs(collected, at);
  const window = { fromMs: untilMs - WINDOW_MS, untilMs, toleranceMs: TOLERANCE_MS };
  const programs = parsedReading(() => {
    const containers = pods.flatMap((pod) => containersOf(pod, collected));
    const errors = [
      ...logs.flatMap(([, log]) => recentErrors(log.errors, window)),
      ...kubeletErrors(kubeletLog, at),
    ];
    return { at, ...(containers.length > 0 && { containers }), errors };
  }, source);
  const containers = (programs.known && programs.value.containers) || [];
  const ofRunning = logs.filter(([pod]) =>
    containers.some((one) => one.pod === pod && one.running && pod.includes(one.name)),
  );
  if (ofRunning.length < 2) return { programs };
  const healthy = ofRunning.some(([, { tail }]) => tail.length > 0);
  return {
    programs,
    podLogs: known({ healthy, detail: healthy ? 'ok' : 'the logs of running containers are empty' }, source),
  };
}

/**
 * Estimates when the logs were collected, which can be long before the must-gather ended. Uses the time of
 * their newest line, unless all logs are stale.
 */
function logsCollectedMs({ containerLogs }: Collected, at: string): number {
  const recent = [...containerLogs.current.values()]
    .map(lastLineMs)
    .filter((ms) => Math.abs(Date.parse(at) - ms) < 3_600_000);
  return recent.length === 0 ? Date.parse(at) : Math.max(...recent);
}

function kubeletErrors(log: KubeletLog | undefined, at: string): LoggedError[] {
  if (!log) return [];
  const untilMs = timeNear(log.newest, Date.parse(at));
  const parseTime = (written: string) =>
    timeNear(written.slice(0, -3), untilMs) + 1000 * Number(written.slice(-2));
  return recentErrors(log.errors, {
    fromMs: untilMs - WINDOW_MS,
    untilMs,
    toleranceMs: TOLERANCE_MS,
    parseTime,
  });
}

/** These reasons only say that a container is waiting, and not why. */
const genericReasons = ['CrashLoopBackOff', 'ContainerCreating', 'PodInitializing'];

function containersOf({ metadata = {}, status }: PodObject, collected: Collected): ContainerState[] {
  const all = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  return all.map((container) => parseContainer(container, metadata, collected));
}

function parseContainer(
  container: ContainerStatus,
  { name: pod = '', namespace = '' }: ObjectMeta,
  { containerLogs }: Collected,
): ContainerState {
  const { name = '', restartCount, state: { running, waiting, terminated } = {} } = container;
  const log = containerLogs[terminated ? 'current' : 'previous'].get(pod);
  const lastExit = exitOf(container, log?.errors.program === name ? log : undefined);
  return {
    namespace: verbatim(namespace),
    pod: verbatim(pod),
    name: verbatim(name),
    running: running !== undefined,
    restarts: integerOf(restartCount),
    ...(running && { startedAt: timeOf(running.startedAt) }),
    ...waitingOf(waiting),
    ...(lastExit && { lastExit }),
  };
}

/** Replaces anything other than a number, because the archive is not validated and the value is printed. */
function integerOf(value: unknown): number {
  return typeof value === 'number' ? value : 0;
}

function waitingOf({ reason, message = '' }: { reason?: string; message?: string } = {}): Pick<
  ContainerState,
  'waiting'
> {
  return reason === undefined || genericReasons.includes(reason)
    ? {}
    : { waiting: redact(`${reason}: ${message}`, 500) };
}

/** The termination message is the end of the log, but is limited to 2 KiB and may lack the error. */
function exitOf({ state, lastState }: ContainerStatus, log: ContainerLog | undefined): Exit | undefined {
  const terminated = state?.terminated ?? lastState?.terminated;
  if (!terminated) return undefined;
  const { exitCode, reason = '', message = '', finishedAt } = terminated;
  const error = (log && exitErrorOf(log)) ?? exitErrorIn(message.split('\n'));
  return {
    code: integerOf(exitCode),
    reason: redact(reason, 40),
    at: timeOf(finishedAt),
    ...ifDefined({ error }),
  };
}
