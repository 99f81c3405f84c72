import type { Blame, Difference } from '../../cluster/host/differences.ts';
import { isComponent, type Program } from '../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { evidenceFrom } from '../../cluster/reading.ts';
import { shellWord } from '../../shell.ts';
import { listOf } from '../../text.ts';
import { isCause, isCausedBy, isFixedBy } from '../causes/causes.ts';
import type { Finding } from '../finding.ts';
import { systemdEtcdFindings } from '../findings/etcd/systemd.ts';
import { programNames } from '../programs.ts';
import { faultsIn } from '../repairs/faults.ts';
import { blameOn, isRevertible } from './blame.ts';
import { describeBlame, describeDifference } from './describe.ts';
import { suspectsOf } from './suspects.ts';

/**
 * Reports the differences that explain a failure as its cause, and the findings about that failure as their effects.
 */
export function explainByDifferences(findings: Finding[], observation: Observation): Finding[] {
  // etcd under systemd depends on none of the compared files.
  const isAboutEtcdUnit = ({ code }: Finding) =>
    observation.installation?.systemdEtcd !== undefined && systemdEtcdFindings.has(code);
  const causes = findings.filter((one) => isCause(one) && one.severity !== 'info' && !isAboutEtcdUnit(one));
  const blames = observation.masters.flatMap((master) => {
    const blame = blameOn(master, causes, observation);
    const own = causes.filter((cause) => suspectsOf(cause, master).length > 0);
    return blame && !own.some((cause) => hasBetterRemedy(cause, blame)) ? { master, blame, own } : [];
  });
  // A mistake on one master can make the others fail too. If a difference is confirmed or chosen on any master, the
  // guesses for the other masters are dropped.
  const proven = blames.filter(({ blame }) => blame.isCertain || isChosen(blame));
  return (proven.length > 0 ? proven : blames).reduceRight((all, { master, blame, own }) => {
    const hang = own.find((cause) => isSeparateHang(cause, blame));
    const related = own.filter((cause) => cause !== hang);
    const ordered = all.map((one): Finding => (one === hang ? { ...one, repairFirst: true } : one));
    return withCause(ordered, causeOf(observation.cluster, master, blame, related), related);
  }, findings);
}

/** No static pod's settings can stop the runtime, and they cannot be reverted until it responds again. */
function isSeparateHang({ code }: Finding, { blamed }: Blame): boolean {
  return code === 'ContainerRuntimeHung' && blamed.every(({ readBy }) => readBy.every(isComponent));
}

function isChosen({ blamed, others }: Blame): boolean {
  return [...blamed, ...others].some(({ choice }) => choice !== undefined);
}

function hasBetterRemedy(cause: Finding, blame: Blame): boolean {
  if ('page' in cause.remedy || isChosen(blame)) return false;
  // A restore loses data, and would not start an etcd that is misconfigured.
  if (isFixedBy('EtcdQuorumRestore', cause)) return false;
  if (isFixedBy('ConfigurationRollback', cause) || !blame.isCertain || !isRevertible(blame)) return true;
  const { misconfiguration } = cause;
  return (
    isFixedBy('ConfigurationRepair', cause) && blame.blamed.every((one) => isIntended(one, misconfiguration))
  );
}

/**
 * Whether the edit looks intentional. ConfigurationRepair makes such an edit work, which is the wrong repair for a line
 * that was mistyped or deleted.
 */
function isIntended({ change, setting, expected }: Difference, found: Finding['misconfiguration']): boolean {
  if (change === 'added' || found?.kind === 'swap-enabled') return true;
  const wasCredential = expected.some((line) => /\.(crt|key|pub|conf)$/.test(line));
  return found?.kind === 'path-not-mounted' && setting === found.flag && !wasCredential;
}

function causeOf(
  cluster: string,
  master: MasterObservation,
  blame: Blame,
  own: Finding[],
): { finding: Finding; replaces?: Finding } {
  const { name } = master;
  const program = misconfiguredProgram(
    blame,
    own.flatMap((cause) => suspectsOf(cause, master)),
  );
  const explanation = { differences: blame, ...remedyFor(cluster, name, blame, program) };
  const evidence = evidenceFrom(master.differences?.source ?? '', blame.blamed.map(describeDifference));
  const same = own.find((cause) => cause.node === name && isAbout(cause, program, master));
  const sentence = describeBlame(name, blame);
  if (same) {
    const { fix: _, commands: __, commandsOn: ___, ...kept } = same;
    return {
      replaces: same,
      finding: {
        ...kept,
        sentence: combinedSentence(same, blame, sentence),
        evidence: [...same.evidence, ...evidence],
        ...explanation,
      },
    };
  }
  // Without a manifest, there is no pod, and its errors are from before the fault.
  const hasNoPod = blame.blamed.every(
    ({ reference, sha256 }) => reference === 'revision' && sha256 === 'missing',
  );
  const errors = hasNoPod ? undefined : own.find((cause) => cause.errors)?.errors;
  const finding: Finding = {
    code: 'ConfigurationDiffers',
    severity: own.some(({ severity }) => severity === 'critical') ? 'critical' : 'warning',
    node: name,
    program,
    headline: headlineFor(name, program, blame),
    sentence,
    evidence: [...(errors ?? []), ...evidence],
    ...(errors && { errors }),
    ...explanation,
  };
  return { finding };
}

function headlineFor(node: string, program: Program, { blamed, isCertain }: Blame): string {
  if (isCertain && blamed.every(({ reference }) => reference === 'machine config'))
    return `${node} has drifted from its MachineConfig`;
  if (blamed.every(({ readBy }) => readBy.length === 0))
    return `the administrator's kubeconfig on ${node} is unusable`;
  const verb = isCertain ? 'is' : 'may be';
  return `${programNames[program]} on ${node} ${verb} misconfigured`;
}

/**
 * Chooses between the finding's sentence and the description of the differences. The finding's sentence is clearer if
 * it names the same files, but it may only name the flag that points to the damaged file.
 */
function combinedSentence({ sentence, misconfiguration }: Finding, blame: Blame, blamed: string): string {
  if (!misconfiguration || !blame.isCertain) return `${sentence} ${blamed}`;
  const namesNoSetting = misconfiguration.kind === 'settings-rejected';
  return !namesNoSetting && blame.blamed.every(({ path }) => sentence.includes(path)) ? sentence : blamed;
}

function misconfiguredProgram({ blamed }: Blame, failing: Program[]): Program {
  const readers = blamed.flatMap(({ readBy }) => readBy);
  return readers.find((one) => failing.includes(one)) ?? readers[0] ?? 'kubelet';
}

/** Whether the finding is about this program's configuration. One that names an unrelated runbook has another cause. */
function isAbout(cause: Finding, program: Program, master: MasterObservation): boolean {
  const hasOtherRunbook = 'runbook' in cause.remedy && !cause.remedy.runbook.startsWith('Configuration');
  return !hasOtherRunbook && faultsIn(cause, master).some((fault) => fault.program === program);
}

function remedyFor(
  cluster: string,
  node: string,
  blame: Blame,
  program: Program,
): Pick<Finding, 'remedy' | 'repairFirst' | 'fix' | 'commands' | 'commandsOn'> {
  if (isRevertible(blame))
    return { remedy: { runbook: 'ConfigurationRollback', target: node }, repairFirst: true };
  const { blamed } = blame;
  const consequences = [...new Set(blamed.flatMap(({ consequence }) => consequence ?? []))];
  const ids = blamed.every(({ correction }) => correction) && blamed.map(({ id }) => id).join();
  const advice = [...new Set(blamed.flatMap((one) => one.advice ?? []))];
  const sentences = ids
    ? [
        `cpr does not revert this unless you choose to, because ${listOf(consequences)}.`,
        ...advice,
        `To revert it, run \`cpr recover ${cluster} --revert ${ids}\`.`,
      ]
    : advice;
  const edited = blamed.filter(isEditable).map(({ path }) => path);
  const units = program === 'runtime' ? [] : ['sudo systemctl restart kubelet'];
  const commands = [...[...new Set(edited)].map((path) => `sudoedit ${shellWord(path)}`), ...units];
  return {
    remedy: { page: 'docs/findings.md#configurationdiffers' },
    fix: sentences.join(' '),
    ...(commands.length > 0 && { commands, commandsOn: node }),
  };
}

/** A file without a reference differs as a whole, but a person can still correct its lines. */
function isEditable({ setting, reference, change }: Difference): boolean {
  return setting !== undefined || (reference === 'defaults' && change === 'changed');
}

/** Lists the new cause first. The findings that it explains, and their own effects, become its effects. */
function withCause(
  all: Finding[],
  { finding, replaces }: ReturnType<typeof causeOf>,
  explained: Finding[],
): Finding[] {
  const cause = { code: finding.code, node: finding.node! };
  const isEffect = (one: Finding) => explained.some((other) => one === other || isCausedBy(one, other));
  const rest = all
    .filter((one) => one !== replaces)
    .map((one) => (isEffect(one) ? effectOf(cause, one) : one));
  return [finding, ...rest.filter(isCause), ...rest.filter((one) => !isCause(one))];
}

function effectOf(cause: NonNullable<Finding['cause']>, finding: Finding): Finding {
  return { ...finding, cause };
}
