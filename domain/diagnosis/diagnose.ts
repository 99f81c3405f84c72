import { assess } from '../cluster/etcd/assessment/assess.ts';
import type { EtcdObservation } from '../cluster/etcd/observation.ts';
import { classify } from '../cluster/kubelet/classification/classify.ts';
import { leftoversOn } from '../cluster/kubelet/leftovers.ts';
import type { Observation } from '../cluster/observation.ts';
import { type Reading, valueOf } from '../cluster/reading.ts';
import { sentenceCase } from '../text.ts';
import { causesFirst } from './causes.ts';
import { type DiagnosisContext, type Occurrence, occurrencesOf, type OpenWork } from './definition.ts';
import { type Finding, type FindingCode, findingCodes, findings } from './finding.ts';
import { observedMembers } from './findings/members.ts';

/**
 * Returns all findings, causes first. Symptoms on the faulty node are not separate findings: a lost certificate is one
 * finding that covers the Unknown Node and its missing pods. Effects elsewhere are findings that refer to their cause.
 *
 * `open`: the open recoveries, whose files on a node are not leftovers. `etcd`: the detailed observation of the etcd
 * members and their operator, if one was made.
 */
export function diagnose(
  observation: Observation,
  open: Reading<OpenWork>,
  etcd?: EtcdObservation,
): Finding[] {
  const runs = valueOf(open)?.runs ?? [];
  const context: DiagnosisContext = {
    observation,
    masters: observation.masters.map((master) => ({
      master,
      kubelet: classify(master, observation),
      left: master.kubelet.known ? leftoversOn(master.kubelet.value, runs) : undefined,
    })),
    members: observedMembers(observation, etcd),
    etcd: etcd?.operator.known ? assess(etcd) : undefined,
    open,
  };
  return causesFirst(
    findingCodes.flatMap((code) =>
      occurrencesOf(findings[code].find, context).map((one) => toFinding(code, one)),
    ),
  );
}

function toFinding(code: FindingCode, found: Occurrence): Finding {
  const { sentence, remedy = { page: `docs/findings.md#${code.toLowerCase()}` } } = found;
  const end = /[.?!]$/.test(sentence) ? '' : '.';
  return { code, ...found, sentence: `${sentenceCase(sentence)}${end}`, remedy };
}
