import { assess, canAssess } from '../cluster/etcd/assessment/assess.ts';
import type { EtcdObservation } from '../cluster/etcd/observation.ts';
import { classify } from '../cluster/kubelet/classification/classify.ts';
import { leftoversOn } from '../cluster/kubelet/leftovers.ts';
import type { Observation } from '../cluster/observation.ts';
import { type Reading, valueOf } from '../cluster/reading.ts';
import { sentenceCase } from '../text.ts';
import { causesFirst } from './causes/causes.ts';
import { commandsFor, ownErrorsOf } from './causes/own-errors.ts';
import { type DiagnosisContext, type Occurrence, occurrencesOf, type OpenWork } from './definition.ts';
import { explainByDifferences } from './differences/explain.ts';
import { withWrongMachineConfig } from './differences/machine-config.ts';
import { isExplained, suspectsOf } from './differences/suspects.ts';
import { type Finding, type FindingCode, findingCodes, findings } from './finding.ts';
import { etcdClusterFindings } from './findings/etcd/cluster.ts';
import { etcdMemberFindings } from './findings/etcd/member.ts';
import { observedMembers } from './findings/etcd/members.ts';
import { forSystemdEtcd, systemdEtcdFindings } from './findings/etcd/systemd.ts';
import { mismatchFindings } from './findings/installation.ts';
import { mergeAcrossMasters } from './merge.ts';
import { withConfigurationRemedy } from './repairs/propose.ts';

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
    etcd: canAssess(etcd) ? assess(etcd) : undefined,
    hasApiFailed: etcd?.masters.every(({ node }) => !node.known && node.cause === 'ApiUnreachable') ?? false,
    open,
  };
  const found = causesFirst(
    findingCodes
      .filter((code) => applies(code, observation))
      .flatMap((code) =>
        occurrencesOf(findings[code].find, context)
          .filter((one) => !isDueToTimeout(one))
          .map((one) => (observation.installation?.systemdEtcd ? forSystemdEtcd(code, one) : one))
          .map((one) => toFinding(code, one, observation)),
      ),
  );
  const merged = mergeAcrossMasters(found, observation.masters.length);
  return explainByDifferences(
    merged.map((one) => duringUpgrade(withConfigurationRemedy(one, observation), observation)),
    observation,
  ).map((one) => withWrongMachineConfig(one, observation.masters));
}

/**
 * Advises waiting if `kubeadm upgrade` may be the reason for a failure. kubeadm restarts each component in turn, and
 * restores the old manifest if one does not start.
 */
function duringUpgrade(finding: Finding, { installation, masters }: Observation): Finding {
  if (!installation?.isUpgrading || 'runbook' in finding.remedy) return finding;
  const isRestarted =
    masters.some((master) => suspectsOf(finding, master).length > 0) && !isExplained(finding);
  if (!isRestarted) return finding;
  return {
    ...finding,
    sentence: `${finding.sentence} \`kubeadm upgrade\` is running, and restarts each component.`,
    fix: 'Wait for kubeadm to finish, and then diagnose the cluster again.',
  };
}

function applies(code: FindingCode, { installation }: Observation): boolean {
  if (installation?.mismatch) return code in mismatchFindings;
  if (installation?.systemdEtcd?.membersAreMasters && systemdEtcdFindings.has(code)) return true;
  return !installation?.externalEtcd || !(code in etcdClusterFindings || code in etcdMemberFindings);
}

/** A reading that is missing because of the user's timeout is not evidence of a fault. */
function isDueToTimeout({ evidence }: Occurrence): boolean {
  return evidence.some(({ timedOut }) => timedOut);
}

const MAX_ERRORS = 8;

function toFinding(code: FindingCode, found: Occurrence, observation: Observation): Finding {
  const { errors: own, commands: _, commandsOn: __, ...finding } = found;
  const { sentence, remedy = { page: `docs/findings.md#${code.toLowerCase()}` } } = found;
  const end = /[.?!]$/.test(sentence) ? '' : '.';
  const { program, commands } = findings[code];
  const master = observation.masters.find(({ name }) => name === found.node);
  const errors = (own ?? (program && master ? ownErrorsOf(master, program, observation) : [])).slice(
    0,
    MAX_ERRORS,
  );
  return {
    code,
    ...finding,
    sentence: `${sentenceCase(sentence)}${end}`,
    evidence: [...errors, ...found.evidence],
    ...(errors.length > 0 && { errors }),
    ...nextCommands(found, commands ?? (program && master && commandsFor(master, program))),
    remedy,
  };
}

function nextCommands(
  found: Occurrence,
  defaults: string[] | undefined,
): Pick<Finding, 'commands' | 'commandsOn'> {
  const { commands = defaults, commandsOn = found.node ?? 'each master', remedy, severity } = found;
  if (!commands || remedy || severity === 'info') return {};
  const usesApi = /^(?:kubectl|oc) /.test(commands[0] ?? '');
  return usesApi ? { commands } : { commands, commandsOn };
}
