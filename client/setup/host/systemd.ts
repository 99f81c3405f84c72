import { stat } from 'node:fs/promises';
import { messageOf } from '../../../domain/text.ts';
import { mustRun } from '../../../lib/process.ts';
import { PermanentFailure, retry, succeeds } from '../../../lib/wait.ts';
import { setupFailed } from '../error.ts';
import { needsChange, type Step, upToDate } from '../step.ts';

export interface Service {
  unit: string;
  /** The files that it reads only when it starts. */
  reads: string[];
  /** Its addresses, and the setting that changes them. */
  listens?: { addresses: string[]; setting: string };
  /** Throws unless the service works. */
  probe?: () => Promise<void>;
}

interface UnitState {
  state: string;
  isEnabled: boolean;
  pid: number;
  startedAt: number;
}

export async function unitState(unit: string): Promise<UnitState> {
  const { stdout } = await mustRun(['systemctl', 'show', '--timestamp=us+utc', unit]);
  const property = (name: string) => new RegExp(`^${name}=(.*)$`, 'm').exec(stdout)?.[1] ?? '';
  const [, date, time] = property('ActiveEnterTimestamp').split(' ');
  return {
    state: property('ActiveState'),
    isEnabled: property('UnitFileState') === 'enabled',
    pid: Number(property('MainPID')),
    startedAt: Date.parse(`${date}T${time}Z`),
  };
}

/**
 * Plans a start or restart, so that the service runs with the files from the `earlier` steps and starts at
 * boot.
 */
export async function serviceStep(service: Service, earlier: Step[], signal: AbortSignal): Promise<Step> {
  const { unit, probe, listens } = service;
  const { state, isEnabled, startedAt } = await unitState(unit);
  const apply = async () => {
    await mustRun(['systemctl', 'daemon-reload']);
    await mustRun(['systemctl', 'enable', '--no-reload', unit]);
    await restart(service, signal);
  };
  if (state !== 'active') {
    const [first, ...more] = listens?.addresses ?? [];
    const morePorts = more.length > 0 ? ` and the next ${more.length} ports` : '';
    const details = first ? [`on ${first}${morePorts}`] : [];
    return { where: 'host', what: unit, change: 'start', details, apply };
  }
  const outdated = await whyOutdated(service, startedAt, earlier);
  if (outdated) return restartStep(unit, outdated, apply);
  if (!isEnabled) return restartStep(unit, 'it does not start at boot', apply);
  return probe && !(await succeeds(probe())) ? restartStep(unit, 'it is not ready', apply) : upToDate(unit);
}

/** Like `serviceStep`, but leaves a service alone that someone has stopped, for example to restore a backup. */
export async function refreshStep(service: Service, earlier: Step[], signal: AbortSignal): Promise<Step> {
  const { state, startedAt } = await unitState(service.unit);
  const outdated = state === 'active' && (await whyOutdated(service, startedAt, earlier));
  return outdated
    ? restartStep(service.unit, outdated, () => restart(service, signal))
    : upToDate(service.unit);
}

function restartStep(what: string, why: string, apply: Step['apply']): Step {
  return { where: 'host', what, change: 'restart', details: [why], apply };
}

/**
 * Compares each file's ctime with the service's start time. This also detects changes from an interrupted
 * installation, and from npm, which preserves mtime.
 */
async function whyOutdated(
  { reads }: Service,
  startedAt: number,
  earlier: Step[],
): Promise<string | undefined> {
  for (const file of reads) {
    const isPlanned = earlier.some((step) => step.what === file && needsChange(step));
    const changedAt = (await stat(file).catch(() => undefined))?.ctimeMs ?? Infinity;
    if (isPlanned || !(changedAt <= startedAt)) return `to load ${file}`;
  }
  return undefined;
}

async function restart({ unit, probe }: Service, signal: AbortSignal): Promise<void> {
  const check = async () => {
    if ((await unitState(unit)).state === 'failed') throw new PermanentFailure('it has exited');
    await probe?.();
  };
  try {
    await mustRun(['systemctl', 'restart', unit], { signal });
    await retry(check, {
      when: (error) => !(error instanceof PermanentFailure),
      everyMs: 1000,
      timeoutMs: 180_000,
      signal,
    });
  } catch (error) {
    throw setupFailed(
      `${unit} did not become ready: ${messageOf(error)}`,
      `Find the cause with \`journalctl -u ${unit} -n 30\`, then run the command again.`,
    );
  }
}
