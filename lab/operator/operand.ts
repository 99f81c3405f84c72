import { MIRROR } from '../cluster/api/health.ts';
import type { ContainerStatus, PodObject } from '../cluster/api/objects.ts';
import { goTime } from './rules/conditions.ts';
import type { Operand } from './rules/types.ts';

/** The operator reports nothing during the init container phase, even if an init container fails. */
const STARTING = ['PodInitializing', 'ContainerCreating'];

/** The etcd static pod behind a mirror pod; undefined for other pods. On a dead node it stays Running and Ready. */
export function operandOf({ metadata, spec, status = {} }: PodObject): Operand | undefined {
  const { labels = {}, annotations = {} } = metadata;
  if (labels['app'] !== 'etcd' || annotations[MIRROR] === undefined) return undefined;
  const { phase, podIP = '', containerStatuses: containers = [] } = status;
  const { nodeName = '' } = spec;
  return {
    node: nodeName,
    revision: Number(labels['revision'] ?? 0),
    podIp: podIP,
    ready: phase === 'Running' && containers.length > 0 && containers.every(({ ready }) => ready),
    etcdRunsNotReady: containers.some(
      ({ name, ready, state }) => name === 'etcd' && !ready && state?.running,
    ),
    failures: containers.flatMap((container) => failuresOf(metadata.name, container)),
    starting: containers.flatMap((container) => startingOf(metadata.name, container)),
  };
}

/** A running container that is not ready is reported, but does not count as a failure. */
function startingOf(pod: string, { name, ready, state }: ContainerStatus): string[] {
  if (ready || !state?.running) return [];
  const since = goTime(state.running.startedAt ?? '');
  return [`pod/${pod} container "${name}" started at ${since} is still not ready`];
}

function failuresOf(pod: string, { name, ready, state }: ContainerStatus): string[] {
  const { waiting, terminated } = state ?? {};
  if (ready) return [];
  if (waiting && !STARTING.includes(waiting.reason ?? '')) {
    return [`pod/${pod} container "${name}" is waiting: ${waiting.reason ?? ''}: ${waiting.message ?? ''}`];
  }
  // A container exits with code 0 to restart with new certificates.
  if (!terminated || terminated.exitCode === 0) return [];
  return [
    `pod/${pod} container "${name}" is terminated: ${terminated.reason ?? ''}: ${terminated.message ?? ''}`,
  ];
}
