import { type Classification, scriptFailures } from '../../../domain/cluster/failure-reason.ts';
import { classifyReleased } from '../../../domain/cluster/released-reasons.ts';
import { redact } from '../../common/redact.ts';

/** The result of a node script, from the marker lines that shell/lib/prelude.sh writes. */
export type ScriptResult =
  /** The script never reached a root shell. */
  | { state: 'not-begun' }
  /** The script started but its result was not received, so its effects are unknown. */
  | { state: 'unfinished' }
  | { state: 'ended'; verdict: ScriptVerdict; values: Record<string, string> };

/**
 * `busy`: another script holds the node's lock. `unknown`: the script could not determine the state it needs.
 * `platform`: the node is not of the platform in the inventory. `manifests`: the script did nothing, and returned the
 * static pod manifests for the worker to parse.
 */
const verdicts = ['ok', 'failed', 'precondition', 'busy', 'unknown', 'platform', 'manifests'] as const;
export type ScriptVerdict = (typeof verdicts)[number];

export interface Marker {
  runId: string;
  step: string;
  /** Unique per call, so that no file name or log line on the node can imitate a result. */
  nonce: string;
}

/**
 * Parses `@@cpr-result <run> <step> <nonce> <verdict> <base64 of NUL-terminated key=value pairs>`. Ignores all other
 * output: sshd banners, login scripts, and names and lines found on the node.
 */
export function readResult(output: string, marker: Marker): ScriptResult {
  const call = `${marker.runId} ${marker.step} ${marker.nonce}`;
  // A line without its newline was cut off, and what remains of a result can still be valid.
  const lines = output.split(/\r?\n/).slice(0, -1);
  const prefix = `@@cpr-result ${call} `;
  const [first, duplicate] = lines.filter((line) => line.startsWith(prefix));
  if (first === undefined)
    return { state: lines.includes(`@@cpr-begin ${call}`) ? 'unfinished' : 'not-begun' };
  const [written, encoded = '', ...more] = first.slice(prefix.length).split(' ');
  const verdict = verdicts.find((known) => known === written);
  const values = readValues(encoded);
  // A duplicate or malformed result counts as no result.
  if (duplicate !== undefined || more.length > 0 || verdict === undefined || values === undefined) {
    return { state: 'unfinished' };
  }
  return { state: 'ended', verdict, values };
}

/** The reason that a script gave for its error. */
export function classifyScriptError({ error = '', reason, found }: Record<string, string>): Classification {
  const known = scriptFailures.find((one) => one === reason);
  return known ? { reason: known, ...(found && { found: redact(found, 253) }) } : classifyReleased(error);
}

export function readValues(encoded: string): Record<string, string> | undefined {
  if (!/^[A-Za-z0-9+/]*={0,2}$/.test(encoded)) return undefined;
  const text = Buffer.from(encoded, 'base64').toString('utf8');
  if (text !== '' && !text.endsWith('\0')) return undefined;
  const values: Record<string, string> = Object.create(null) as Record<string, string>;
  for (const pair of text.split('\0').slice(0, -1)) {
    const at = pair.indexOf('=');
    const key = pair.slice(0, at);
    if (!/^[A-Za-z][A-Za-z0-9.]{0,63}$/.test(key) || key in values) return undefined;
    values[key] = pair.slice(at + 1);
  }
  return values;
}
