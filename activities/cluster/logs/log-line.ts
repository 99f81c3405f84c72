import { fieldsOf } from '../../../domain/approvals/input.ts';

/** One line in klog, zap (etcd) or logrus (CRI-O, containerd) format, or plain text. */
export interface LogLine {
  level: 'info' | 'warning' | 'error' | 'fatal' | 'plain';
  /** The same for all lines that one log statement writes. */
  statement: string;
  /** Not yet redacted. */
  message: string;
}

const klog = /^([IWEF])\d{4} [\d:.]+ +\d+ ([\w.-]+:\d+)\] (.*)/s;
const logrus = /^time="[^"]*" level=(\w+) msg="((?:[^"\\]|\\.)*)"(.*)/s;

const levels: Record<string, LogLine['level']> = {
  W: 'warning',
  warn: 'warning',
  warning: 'warning',
  E: 'error',
  error: 'error',
  F: 'fatal',
  fatal: 'fatal',
  panic: 'fatal',
};

export function parseLogLine(text: string): LogLine {
  const [, letter, caller = '', rest = ''] = klog.exec(text) ?? [];
  if (letter !== undefined) return { level: levelOf(letter), statement: caller, message: klogMessage(rest) };
  const [, level, message = '', fields = ''] = logrus.exec(text) ?? [];
  if (level !== undefined)
    return { level: levelOf(level), statement: message.slice(0, 20), message: unescaped(message + fields) };
  return zapLine(text) ?? { level: 'plain', statement: text.slice(0, 20), message: text };
}

/** Splits off the timestamp that the container runtime and `oc logs --timestamps` put before each line. */
export function splitTimestamp(line: string): { at: string; text: string } {
  const [prefix = '', at = ''] = /^(\d{4}-\d\d-\d\dT\S+) (?:std(?:out|err) [FP] )?/.exec(line) ?? [];
  return { at, text: line.slice(prefix.length) };
}

function levelOf(name: string): LogLine['level'] {
  return Object.hasOwn(levels, name) ? levels[name]! : 'info';
}

/** `"Failed to watch" err="…" pod="a/b"` becomes `Failed to watch: … pod="a/b"`. */
function klogMessage(text: string): string {
  const structured = text
    .replace(/^"((?:[^"\\]|\\.)*)"(?: err="((?:[^"\\]|\\.)*)")?/s, (_, message: string, error?: string) =>
      error === undefined ? message : `${message}: ${error}`,
    )
    .replace(/^Unhandled Error: /, '')
    .replace(/^\[core\] .*?grpc: addrConn\.createTransport failed to connect to .*? Err: /, '')
    // CRI-O's long names would crowd out the reason and the pod.
    .replaceAll(/ k8s_[\w.-]+(?:\([\da-f]{64}\))?|\([\da-f]{32}\)| time=\\*"[^"]*" level=error/g, '')
    .replace(/ event="&Event\{.*/s, '')
    .replaceAll(/ (?:logger|reflector|podUID)="[^"]*"|rpc error: code = Unknown desc = /g, '');
  return unescaped(structured);
}

function unescaped(text: string): string {
  return text.replaceAll(/\\+(["nt])/g, (_, escaped: string) => (escaped === '"' ? '"' : ' '));
}

/** The other fields can contain keys and values from the database. */
const zapDetails = ['remote-peer-id', 'remote-addr', 'address', 'path', 'took', 'clock-drift'];

function zapLine(text: string): LogLine | undefined {
  const fields = text.startsWith('{"level":') ? jsonFieldsOf(text) : undefined;
  if (!fields) return undefined;
  const field = (name: string) => (typeof fields[name] === 'string' ? fields[name] : '');
  const details = zapDetails.flatMap((name) => (field(name) === '' ? [] : `${name} ${field(name)}`));
  let message = field('msg');
  if (details.length > 0) message += ` (${details.join(', ')})`;
  if (field('error') !== '') message += `: ${field('error')}`;
  return { level: levelOf(field('level')), statement: field('msg'), message };
}

function jsonFieldsOf(text: string): Record<string, unknown> | undefined {
  try {
    return fieldsOf(JSON.parse(text));
  } catch {
    // A long line was truncated, usually within its stack trace.
    const head = /^(.*?),"(?:stacktrace|request|response)":/.exec(text)?.[1];
    return head === undefined ? undefined : jsonFieldsOf(`${head}}`);
  }
}

/** klog writes a value of several lines between `<` and `>`, and other errors list their reasons after a colon. */
export function joinEntries(texts: string[]): string[] {
  return texts
    .join('\n')
    .replaceAll(
      /=<((?:\n(?:\t| {2}).*)+)(?:\n >)?/g,
      (_, value: string) => `=${JSON.stringify(inOneLine(value))}`,
    )
    .replaceAll(/^(?:Error|error): .*:(?:\n[ \t]+.*)+/gm, inOneLine)
    .split('\n');
}

function inOneLine(text: string): string {
  return text.trim().replaceAll(/\s*\n\s*/g, ' ');
}
