import type { NodeLeftovers, RetainedEtcdData, RunOnNode } from '../../../../domain/cluster/observation.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import { count, linesOf, requireValue, type Values } from '../../../connections/node/script-values.ts';

const MAX_ROWS = 200;

/** Parses what runs left on the node. Throws if the output is missing, so that it is not mistaken for "nothing". */
export function parseLeftovers(values: Values): NodeLeftovers {
  const withDirectory = rowsOf(requireValue(values, 'runs')).map(parseRun);
  const runs = new Map(withDirectory.map((run) => [run.runId, run]));
  for (const [name = '', path = ''] of rowsOf(requireValue(values, 'halfWritten'))) {
    const runId = verbatim(name, 63);
    const run = runs.get(runId) ?? emptyRun(runId);
    run.halfWritten.push(redact(path, 300));
    runs.set(runId, run);
  }
  const etcd = rowsOf(requireValue(values, 'etcdKept')).map(parseKept);
  return {
    runs: [...runs.values()],
    lockHeld: requireValue(values, 'lockHeld') !== 'no',
    ...(values['rescue'] && { rescue: redact(values['rescue'].trim(), 200) }),
    ...(etcd.length === 0 ? {} : { etcd }),
  };
}

function parseKept(row: string[]): RetainedEtcdData {
  const [kind = '', name = '', path = '', bytes = '', changed = '', manifest, content] = row;
  if (!isKindOfKept(kind)) throw new Error(`etcdKept: '${redact(kind, 40)}' is not a known kind`);
  if (!/^\d{1,15}$/.test(bytes) || !/^\d{1,12}$/.test(changed))
    throw new Error(`etcdKept: expected numbers, got '${redact(`${bytes} ${changed}`, 60)}'`);
  return {
    kind,
    ...(kind === 'archive' ? {} : { runId: verbatim(name, 63) }),
    path: redact(path, 300),
    bytes: Number(bytes),
    changedAt: new Date(Number(changed) * 1000).toISOString(),
    ...(manifest === 'out' ? { manifestOut: true } : {}),
    ...(content === 'empty' && { empty: true }),
  };
}

function isKindOfKept(kind: string): kind is RetainedEtcdData['kind'] {
  return kind === 'quarantine' || kind === 'snapshot' || kind === 'archive';
}

function parseRun(row: string[]): RunOnNode {
  const [name = '', conclusion = '', aborted, holdsBootstrap, restarts = '', quarantined = ''] = row;
  return {
    ...emptyRun(verbatim(name, 63)),
    hasDirectory: true,
    ...(conclusion === '' ? {} : { concluded: redact(conclusion, 40) }),
    aborted: aborted === 'yes',
    holdsBootstrap: holdsBootstrap === 'yes',
    restarts: count(restarts, 'runs'),
    quarantined: count(quarantined, 'runs'),
  };
}

function emptyRun(runId: string): RunOnNode {
  return {
    runId,
    hasDirectory: false,
    aborted: false,
    holdsBootstrap: false,
    restarts: 0,
    quarantined: 0,
    halfWritten: [],
  };
}

function rowsOf(text: string): string[][] {
  const lines = linesOf(text);
  if (lines.length > MAX_ROWS) throw new Error(`more than ${MAX_ROWS} leftovers from runs`);
  return lines.map((line) => line.split('\t'));
}
