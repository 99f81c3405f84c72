import { z } from 'zod';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { EtcdObservation } from '../../domain/cluster/etcd/observation.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import type { Reading } from '../../domain/cluster/reading.ts';
import type { OpenWork } from '../../domain/diagnosis/definition.ts';
import type { Finding } from '../../domain/diagnosis/finding.ts';
import { isNodeName } from './node-name.ts';

/** All inputs of a diagnosis, saved in a cpr-specific file alongside the standard must-gather files. */
export interface GatheredObservation {
  observation: Observation;
  open: Reading<OpenWork>;
  etcd?: EtcdObservation;
}

export const observationFile = 'cpr-look.json';

/** Throws if the text is not a saved observation. */
export function parseGatheredObservation(text: string): GatheredObservation {
  const gathered = fieldsOf(JSON.parse(text));
  const { cluster, at, masters, platform } = fieldsOf(gathered?.observation) ?? {};
  const isValid =
    typeof cluster === 'string' &&
    !Number.isNaN(Date.parse(String(at))) &&
    Array.isArray(masters) &&
    masters.every((master) => isNodeName(fieldsOf(master)?.name));
  if (!isValid || !fieldsOf(platform) || !fieldsOf(gathered?.open))
    throw new Error('not a cpr observation file');
  // The reader validates the remaining fields by running a diagnosis before it relies on them.
  return gathered as unknown as GatheredObservation;
}

const evidence = z.array(z.object({ fact: z.string(), source: z.string() }));
const text = z.string().optional();
const texts = z.array(z.string()).optional();
const printable = z.object({
  sentence: z.string(),
  node: text,
  headline: text,
  fix: text,
  commandsOn: text,
  evidence,
  errors: evidence.optional(),
  commands: texts,
  ruledOut: texts,
  consequences: texts,
  working: texts,
});

/** A diagnosis copies some fields of an observation without reading them. Throws if one of those is not text. */
export function requirePrintable(findings: Finding[]): void {
  z.array(printable).parse(findings);
}
