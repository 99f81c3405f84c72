import { createErrorLog, type ErrorLog, recordError } from '../../../../activities/cluster/logs/error-log.ts';
import type {
  ApiFaults,
  FailingPod,
  GatheredLog,
  JournalCounts,
} from '../../../../domain/cluster/observation.ts';

/** The same window that a node inspection reads. */
const windowMinutes = 15;

type LogSignature = Exclude<keyof JournalCounts, 'windowMinutes' | 'incomplete'> | keyof ApiFaults;
type Counts = Partial<Record<LogSignature, number>>;

/** One kubelet's log, counted per minute, because the recent window is known only after the last line. */
export interface KubeletLog {
  /** `11-10 14:17`. Journal lines have no year. */
  newest: string;
  minutes: Map<string, Counts>;
  /** The count and latest time of logged pod failures, keyed by fault and pod. */
  failing: Map<string, { times: number; last: string }>;
  /** Times are written as `11-10 14:17:05`. */
  errors: ErrorLog;
}

/** The patterns that `kubelet-log.sh` counts on the node. klog escapes quotes inside errors. */
const signatures: [LogSignature, RegExp][] = [
  ['anonymousForbidden', /User \\?"system:anonymous\\?" cannot/],
  ['clientCertificateUnreadable', /unable to (?:read|load) .*existing bootstrap client config/],
  [
    'clientCertificateExpired',
    /existing bootstrap client certificate.* is expired|client certificate has expired and the server/,
  ],
  ['bootstrapFileMissing', /unable to load bootstrap kubeconfig/],
  ['csrRejected', /cannot create certificate signing request: (?:Unauthorized|.*forbidden)/],
  ['exitingServerResponsive', /server is responsive, exiting/],
  ['waitingServerNotResponsive', /(?:[Vv]alid client cert|No valid client certificate).*not responsive/],
  ['corruptPem', /could not convert data from .* into cert\/key pair|to be a symlink but it is a file/],
  ['certificateRotated', /[Cc]ertificate rotation detected/],
];
/** A fast path: most lines match no pattern. */
const anySignature = new RegExp(signatures.map(([, signature]) => signature.source).join('|'));

/** Only the kubelet's own API calls indicate API connectivity; failed probes and image pulls do not. */
const unrelatedCalls = /[Pp]robe|authenticate the request/;
const aboutApi =
  /:6443\b|(?:reflector|kubelet_node_status|controller|event|status_manager|mirror_client|token_manager|certificate_manager|csi_plugin)\.go:/;

const apiFaults: [keyof ApiFaults, RegExp][] = [
  ['deadConnection', /use of closed network connection/],
  ['dns', /: lookup \S+(?: on \S+)?: /],
  ['certificate', /x509: |failed to verify certificate/],
  ['refused', /connection refused/],
  ['unroutable', /no route to host|(?:network|host) is (?:unreachable|down)/],
  [
    'timedOut',
    /i\/o timeout|deadline exceeded|[Tt]imeout exceeded|[Tt]imeout awaiting|handshake timeout|client connection lost/,
  ],
];

const head =
  /^([A-Z][a-z]{2}) +(\d{1,2}) (\d\d:\d\d):(\d\d)\S* (\S+) (?:kubenswrapper|hyperkube|kubelet)\[\d*\]?:? ?/;

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Adds a journal line to its host's log. All masters share one file. */
export function countLine(logs: Map<string, KubeletLog>, line: string): void {
  const written = head.exec(line);
  if (!written) return;
  const [prefix, month = '', day = '', clock = '', second = '', host = ''] = written;
  const minute = minuteOf(month, day, clock);
  const log: KubeletLog = logs.get(host) ?? {
    newest: minute,
    minutes: new Map(),
    failing: new Map(),
    errors: createErrorLog('kubelet'),
  };
  logs.set(host, log);
  if (isLater(minute, log.newest)) log.newest = minute;
  noteFailing(log, line, minute);
  recordError(log.errors, `${minute}:${second}`, line.slice(prefix.length));
  countSignatures(log, line, minute);
}

function countSignatures(log: KubeletLog, line: string, minute: string): void {
  const found = signaturesIn(line);
  if (found.length === 0) return;
  const counts = log.minutes.get(minute) ?? {};
  log.minutes.set(minute, counts);
  for (const signature of found) counts[signature] = (counts[signature] ?? 0) + 1;
}

/** Guard pods probe the health of their static pod. Other probes fail too often to be useful. */
const failures: [FailingPod['fault'], RegExp][] = [
  ['health check', /"Probe failed".* pod="(openshift-[\w-]+\/[\w-]+-guard-[\w.-]+)"/],
  ['crash loop', /CrashLoopBackOff.* pod="((?:openshift|kube)-[\w-]+\/[\w.-]+)"/],
];

function noteFailing({ failing }: KubeletLog, line: string, minute: string): void {
  for (const [fault, pattern] of failures) {
    const [, pod] = pattern.exec(line) ?? [];
    if (pod === undefined) continue;
    const key = `${fault} of ${pod}`;
    const before = failing.get(key);
    if (!before && failing.size > MAX_PODS) continue;
    const last = before && !isLater(minute, before.last) ? before.last : minute;
    failing.set(key, { times: (before?.times ?? 0) + 1, last });
  }
}

const MAX_PODS = 200;

function signaturesIn(line: string): LogSignature[] {
  const own = anySignature.test(line)
    ? signatures.filter(([, signature]) => signature.test(line)).map(([name]) => name)
    : [];
  const fault = apiFaults.find(([, signature]) => signature.test(line))?.[0];
  if (fault === undefined || unrelatedCalls.test(line) || !aboutApi.test(line)) return own;
  if (fault === 'certificate') return [...own, fault, 'serverCertificateUntrusted'];
  return line.includes('dial tcp') ? [...own, fault, 'apiUnreachable'] : [...own, fault];
}

/** Summarizes the most recent lines. `atMs`, the approximate collection time, supplies the missing year. */
export function factsOf({ newest, minutes, failing }: KubeletLog, atMs: number): GatheredLog {
  const isRecent = (minute: string) => minutesBetween(minute, newest) < windowMinutes;
  const recent = [...minutes].filter(([minute]) => isRecent(minute));
  const sum = (signature: LogSignature) =>
    recent.reduce((total, [, counts]) => total + (counts[signature] ?? 0), 0);
  const all = (names: LogSignature[]) => Object.fromEntries(names.map((name) => [name, sum(name)]));
  const names: LogSignature[] = [
    ...signatures.map(([name]) => name),
    'apiUnreachable',
    'serverCertificateUntrusted',
  ];
  return {
    journal: { windowMinutes, ...all(names) } as JournalCounts,
    apiFaults: all(apiFaults.map(([name]) => name)) as ApiFaults,
    failingPods: [...failing]
      .filter(([, { last }]) => isRecent(last))
      .map(([key, { times, last }]) => {
        const [fault = '', pod = ''] = key.split(' of ');
        const lastAt = new Date(timeNear(last, atMs)).toISOString();
        const goesOn = minutesBetween(last, newest) <= (fault === 'crash loop' ? longestBackOff : 1);
        return { fault: fault as FailingPod['fault'], pod, times, lastAt, goesOn };
      }),
  };
}

/** The maximum minutes between restarts of a crash-looping container. */
const longestBackOff = 5;

/** `11-10 14:17`. Journal lines have no year, and seconds are not needed. */
function minuteOf(month: string, day: string, clock: string): string {
  return `${String(months.indexOf(month) + 1).padStart(2, '0')}-${day.padStart(2, '0')} ${clock}`;
}

/** A log covers one week, so January is later than December. */
function isLater(minute: string, other: string): boolean {
  const [month, otherMonth] = [minute.slice(0, 2), other.slice(0, 2)];
  if (month === '01' && otherMonth === '12') return true;
  return !(month === '12' && otherMonth === '01') && minute > other;
}

export function minutesBetween(earlier: string, later: string): number {
  // Any leap year will do.
  const [from = 0, to = 0] = [earlier, later].map((minute) =>
    Date.parse(`2024-${minute.replace(' ', 'T')}:00Z`),
  );
  const minutesOfYear = 366 * 24 * 60;
  return ((to - from) / 60_000 + minutesOfYear) % minutesOfYear;
}

/** A log can end after the time recorded for its archive: collection takes a while, and a zip file has no time zone. */
export const LOG_LEAD_MS = 24 * 3_600_000;

/** A line's time in ms, using the year that puts it closest to `otherMs` but not after `latestMs`. */
export function timeNear(minute: string, otherMs: number, latestMs = otherMs + LOG_LEAD_MS): number {
  const nearMs = Math.min(otherMs, latestMs);
  const year = new Date(nearMs).getUTCFullYear();
  // February 29 can be four years ago, and parses as March 1 in the other years.
  const times = [1, 0, -1, -2, -3, -4]
    .map((offset) => Date.parse(`${year + offset}-${minute.replace(' ', 'T')}:00Z`))
    .filter((time) => time <= latestMs && new Date(time).getUTCDate() === Number(minute.slice(3, 5)));
  const [nearest = nearMs] = times.sort((one, other) => Math.abs(one - nearMs) - Math.abs(other - nearMs));
  return nearest;
}
