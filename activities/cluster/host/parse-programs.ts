import { z } from 'zod';
import { errorClassOf } from '../../../domain/cluster/host/error-classes.ts';
import type { HostState, HostUnit } from '../../../domain/cluster/host/host.ts';
import {
  type Component,
  components,
  type ContainerState,
  type Exit,
  isComponent,
  type LoggedError,
  type Programs,
} from '../../../domain/cluster/host/programs.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import { redact, verbatim } from '../../common/redact.ts';
import {
  epochMs,
  isoTime,
  json,
  linesOf,
  numbered,
  requireValue,
  type Values,
} from '../../connections/node/script-values.ts';
import { timeOf } from '../control-plane/parse/objects.ts';
import { parseUnit } from '../kubelet/parse/kubelet.ts';
import { createErrorLog, type ErrorLog, recentErrors, recordError } from '../logs/error-log.ts';
import { exitErrorIn, fatalErrorIn } from '../logs/exit-error.ts';
import { linesOfRun, parseJournal } from '../logs/journal.ts';
import { splitTimestamp } from '../logs/log-line.ts';

const WINDOW_MS = 2 * 60_000;
/** A crash-looping API server connects to etcd at least this often. */
const BACKOFF_MS = 6 * 60_000;

function isRejection(error: LoggedError): boolean {
  return errorClassOf(error) === 'rejectedClient';
}

/** Parses the results of `lib/control-plane/host-logs.sh`. */
export function parsePrograms(values: Values, units: HostState['units']): Programs {
  const untilMs = epochMs(values, 'endedAt');
  const listed = values['containers'];
  const exits = parseExits(values);
  const logs = componentLogsIn(values['logs'] ?? '');
  const errorsIn = (log: ErrorLog): LoggedError[] => {
    // The journal also has the errors of earlier processes, which a restart may have fixed.
    const startedAt = isComponent(log.program) ? undefined : units[log.program].startedAt;
    const fromMs = Math.max(untilMs - WINDOW_MS, startedAt === undefined ? 0 : Date.parse(startedAt));
    const recent = recentErrors(log, { fromMs, untilMs });
    if (log.program !== 'etcd' || recent.some(isRejection)) return recent;
    return [...recent, ...recentErrors(log, { fromMs: untilMs - BACKOFF_MS, untilMs }).filter(isRejection)];
  };
  return {
    at: new Date(untilMs).toISOString(),
    ...(values['unreadLogs'] !== undefined && { hasUnreadLogs: true }),
    ...(listed === undefined
      ? { fatalErrors: parseFatalErrors(values) }
      : { containers: linesOf(listed).map((line) => parseContainer(line, exits)) }),
    errors: [...logs.map(errorLogOf), ...unitLogsIn(values['journal'] ?? '')].flatMap(errorsIn),
  };
}

function parseFatalErrors(values: Values): NonNullable<Programs['fatalErrors']> {
  const found = components.flatMap((component) => {
    const lines = linesOf(values[`logEnd.${component.replaceAll('-', '')}`] ?? '');
    const error = fatalErrorIn(lines.map((line) => splitTimestamp(line).text));
    return error === undefined ? [] : [[component, error] as const];
  });
  return Object.fromEntries(found);
}

const containerSchema = z.object({
  namespace: z.string(),
  pod: z.string(),
  name: z.string(),
  state: z.string(),
  created: z.number(),
  restarts: z.number(),
  exited: z.string().nullish(),
});

function parseContainer(line: string, exits: Map<string, Exit>): ContainerState {
  const { namespace, pod, name, state, created, restarts, exited } = json(
    line,
    'containers',
    containerSchema,
  );
  const lastExit = exits.get(exited ?? '');
  const running = state === 'CONTAINER_RUNNING';
  return {
    namespace: verbatim(namespace),
    pod: verbatim(pod),
    name: verbatim(name),
    running,
    restarts,
    ...(running && { startedAt: isoTime(created * 1000, 'containers') }),
    ...(lastExit && { lastExit }),
  };
}

const exitSchema = z.object({
  id: z.string(),
  exitCode: z.number(),
  reason: z.string().nullish(),
  message: z.string().nullish(),
  finishedAt: z.string().nullish(),
});

/** By container ID. */
function parseExits(values: Values): Map<string, Exit> {
  const exits = numbered(values, 'exit').map((key): [string, Exit] => {
    const { id, exitCode, reason, message, finishedAt } = json(requireValue(values, key), key, exitSchema);
    const log = linesOf(values[`${key}.log`] ?? '').map((line) => splitTimestamp(line).text);
    // The runtime's own message explains a container that never started.
    const error = exitErrorIn(log) ?? redact(message ?? '', 600);
    const exit = { code: exitCode, reason: redact(reason ?? '', 40), at: timeOf(finishedAt) };
    return [id, error === '' ? exit : { ...exit, error }];
  });
  return new Map(exits);
}

interface ComponentLog {
  component: Component;
  lines: ReturnType<typeof splitTimestamp>[];
}

/** Each log follows a header from `tail`: `==> /var/log/pods/<pod>/<container>/0.log <==`. */
function componentLogsIn(text: string): ComponentLog[] {
  const logs: ComponentLog[] = [];
  for (const line of linesOf(text)) {
    const [, container = ''] = /^==> .*\/([^/]+)\/\d+\.log <==$/.exec(line) ?? [];
    if (isComponent(container)) logs.push({ component: container, lines: [] });
    else logs.at(-1)?.lines.push(splitTimestamp(line));
  }
  return logs;
}

function errorLogOf({ component, lines }: ComponentLog): ErrorLog {
  const log = createErrorLog(component);
  for (const { at, text } of lines) recordError(log, at, text);
  return log;
}

function unitLogsIn(journal: string): ErrorLog[] {
  const [kubelet, runtime] = [createErrorLog('kubelet'), createErrorLog('runtime')];
  for (const { atMs, from, text } of parseJournal(journal))
    recordError(
      /^(crio|containerd|cri-dockerd)$/.test(from) ? runtime : kubelet,
      new Date(atMs).toISOString(),
      text,
    );
  return [kubelet, runtime];
}

const RECENT_MS = 5 * 60_000;
const failedExit = /(?:Main|Control) process exited, code=\w+,? (status=[1-9]\S*)/;

export function parseHostUnit(values: Values, key: string, name: string, nowMs: number): HostUnit {
  const journal = parseJournal(values[`${key}.journal`] ?? '');
  const failures = journal.filter(({ from, text }) => from === 'systemd' && failedExit.test(text));
  const unit = {
    name,
    ...parseUnit(requireValue(values, key)),
    recentFailures: failures.filter(({ atMs }) => nowMs - atMs < RECENT_MS).length,
  };
  const last = failures.at(-1);
  if (!last) return unit;
  const error = exitErrorIn(linesOfRun(journal.slice(0, journal.indexOf(last))));
  const lastExit = redact(failedExit.exec(last.text)?.[1] ?? '', 40);
  return { ...unit, lastExit, ...ifDefined({ error }) };
}
