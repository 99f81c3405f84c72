import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { renderHealth } from '../../../../client/commands/diagnose/render.ts';
import { plain } from '../../../../client/render/text.ts';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import type { Reading } from '../../../../domain/cluster/reading.ts';
import { isCause } from '../../../../domain/diagnosis/causes/causes.ts';
import type { OpenWork } from '../../../../domain/diagnosis/definition.ts';
import { type Finding, nameOf } from '../../../../domain/diagnosis/finding.ts';
import { chooseRunbook } from '../../../../domain/runbooks/choose-runbook.ts';
import type { HealthCheckResult } from '../../../../workflows/messages.ts';
import type { RecordedFault } from '../../../lab/faults/catalog.ts';

/** What a health check of a broken lab passed to its activities. `npm run record` writes these. */
export interface Recording {
  diagnosis: { observation: Observation; open: Reading<OpenWork>; etcd?: EtcdObservation };
  /** The input of the recommended runbook's decision, by the name of that runbook. */
  decisions: Record<string, object>;
}

export const directory = import.meta.dirname;
export const expectedPath = join(directory, 'expected.json');

/** The result of `summaryOf` for each recording. A change to this file needs a review. */
export function readExpected(): Record<string, string> {
  return JSON.parse(readFileSync(expectedPath, 'utf8'));
}

/** By `LAB/FAULT`. */
export function readRecordings(): Map<string, Recording> {
  const files = globSync('*/*.json.gz', { cwd: directory }).toSorted();
  return new Map(
    files.map((file) => [
      file.replace('.json.gz', ''),
      JSON.parse(gunzipSync(readFileSync(join(directory, file))).toString()),
    ]),
  );
}

/** `KubeletHung on master-1, repaired by KubeletRestart`. */
export function summaryOf(findings: Finding[]): string {
  const cause = findings.find((one) => isCause(one) && one.severity !== 'info');
  const runbook = chooseRunbook(findings)?.runbook.name;
  return cause ? `${nameOf(cause)}${runbook ? `, repaired by ${runbook}` : ''}` : 'no fault';
}

const screenLines = 24;

/** Where a result differs from what the catalog requires for the fault. */
export function problemsWith(
  { cause, error, node = '' }: RecordedFault,
  result: HealthCheckResult,
): string[] {
  if (!cause) return [];
  const first = result.findings[0]?.code;
  if (!error) return first === cause ? [] : [`the first finding is ${first}, not ${cause}`];
  const text = renderHealth(result, { now: Date.parse(result.at), wide: false, style: plain });
  const screen = text.split('\n').slice(0, screenLines).join(' ').replaceAll(/\s+/g, ' ');
  const isShown =
    /cpr explain (\w+)/.exec(screen)?.[1] === cause && error.test(screen) && screen.includes(node);
  return isShown && !result.healthy
    ? []
    : [`the first screen must show ${cause}, ${error} and ${node}: ${screen}`];
}
