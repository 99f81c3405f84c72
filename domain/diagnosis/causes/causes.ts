import { ifDefined } from '../../if-defined.ts';
import { type Finding, findings, headlineOf } from '../finding.ts';
import { possibleCausesOf, possibleCausesOnMastersOf } from './possible-causes.ts';

/**
 * Sorts causes before effects, each by severity. A cause ranks as high as its most severe effect. Effects of an `info`
 * finding are downgraded to `info`, because they start and end with a rollout.
 */
export function causesFirst(found: Finding[]): Finding[] {
  const linked = found.map((one) => {
    const { doesNotExplain: _, failedOn: __, ...finding } = withCause(one, found);
    return finding;
  });
  const [causes, effects] = [linked.filter(isCause), linked.filter((one) => !isCause(one))];
  const rankWithEffects = (one: Finding) =>
    Math.min(rank(one), ...effects.filter((effect) => isCausedBy(effect, one)).map(rank));
  return [
    ...causes.toSorted((left, right) => rankWithEffects(left) - rankWithEffects(right)),
    ...effects.toSorted((left, right) => rank(left) - rank(right)),
  ];
}

export function isCause({ cause }: Finding): boolean {
  return cause === undefined;
}

/** Whether the first finding is an effect of the second. */
export function isCausedBy({ cause }: Finding, { code, node }: Finding): boolean {
  return cause?.code === code && cause.node === node;
}

/** An effect is fixed together with its cause, never by its own runbook. */
export function isFixedBy(runbook: string, finding: Finding): boolean {
  const { remedy } = finding;
  return isCause(finding) && 'runbook' in remedy && remedy.runbook === runbook;
}

function withCause(finding: Finding, found: Finding[]): Finding {
  const root = rootCauseOf(finding, found);
  // Findings that explain each other both remain causes.
  if (root === finding || rootCauseOf(root, found) !== root) return finding;
  const { code, node, severity } = root;
  return {
    ...finding,
    // The headline depends on the original severity, so compute it before the downgrade.
    ...(severity === 'info' ? { severity, headline: headlineOf(finding) } : {}),
    cause: { code, ...ifDefined({ node }) },
  };
}

/** Follows the first matching cause recursively. Returns the finding itself if it has no cause. */
function rootCauseOf(finding: Finding, found: Finding[]): Finding {
  const { code } = finding;
  const [causedBy, causedOnMastersBy] = [possibleCausesOf(code), possibleCausesOnMastersOf(code)];
  // A master's fault and a cluster-wide outage can each be a possible cause of the other. Visited findings are removed,
  // so that the recursion ends.
  const others = found.filter((one) => one !== finding);
  const candidates = others.filter((one) => !isUnconfirmed(one) && !one.doesNotExplain?.includes(code));
  const cause =
    candidates.find(
      (one) => findings[one.code].explainsAll && causedBy.length > 0 && isInScope(one, finding),
    ) ??
    candidates.find((one) => causedBy.includes(one.code) && isInScope(one, finding)) ??
    causeOnMasters(
      finding,
      candidates.filter((one) => causedOnMastersBy.includes(one.code)),
    );
  return cause ? rootCauseOf(cause, others) : finding;
}

/** Faults of single masters explain an outage only if repairing them would end it. */
function causeOnMasters({ failedOn }: Finding, candidates: Finding[]): Finding | undefined {
  if (!failedOn) return undefined;
  const causes = candidates.filter(
    ({ node = '', severity }) => severity !== 'info' && failedOn.nodes.includes(node),
  );
  return new Set(causes.map(({ node }) => node)).size >= failedOn.needed ? causes[0] : undefined;
}

/**
 * If a definition has two headlines, its warning means that the fault is unconfirmed or not yet an outage. Such a
 * warning cannot explain other findings.
 */
function isUnconfirmed({ code, severity }: Finding): boolean {
  return severity === 'warning' && typeof findings[code].headline !== 'string';
}

/** A fault on one node does not explain another node's findings. For cluster-wide ones, see `causeOnMasters`. */
function isInScope(cause: Finding, { node }: Finding): boolean {
  return cause.node === undefined || cause.node === node;
}

/** Among warnings, a component that is failing now precedes what may fail later, such as an expiring certificate. */
const failingNow = [
  'ApiServerUnhealthy',
  'NodeNotReady',
  'SignerDown',
  'SchedulerDown',
  'StaticPodFailing',
  'StaticPodMisconfigured',
  'AdmissionFailing',
  'ComponentErrors',
];

function rank({ severity, code }: Finding): number {
  return { critical: 0, warning: failingNow.includes(code) ? 1 : 2, info: 3 }[severity];
}
