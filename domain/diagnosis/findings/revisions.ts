import { evidenceFrom } from '../../cluster/reading.ts';
import {
  type DiagnosisContext,
  type FindingDefinition,
  isUpdateStuck,
  isUpdating,
  type Occurrence,
} from '../definition.ts';
import { operatorNames } from '../overview/impact.ts';
import {
  describeStuck,
  isForcedRevisionPending,
  revisionFacts,
  type StuckRevision,
  stuckRevisions,
} from '../revisions.ts';

export const revisionFindings = {
  RevisionStuck: {
    headline: 'a static pod revision is stuck on NODE',
    symptomOf: 'installer',
    find: (context) => stuckRevisions(context.observation).map((stuck) => stuckFinding(stuck, context)),
  },
} satisfies Record<string, FindingDefinition>;

function stuckFinding(stuck: StuckRevision, context: DiagnosisContext): Occurrence {
  const { operator, status, problem, errors } = stuck;
  const { source } = context.observation.platform.operators;
  const conditions = operator.conditions
    .filter((one) => one.status === 'True' && !errors.includes(one.message))
    .map(({ type, since, message }) => `${type} since ${since}: ${message}`);
  const fix = manualFix(stuck, context);
  return {
    // An update reboots the masters, which can make several installers in a row fail.
    severity: isUpdating(context) && !isUpdateStuck(context) ? 'info' : 'warning',
    node: status.nodeName,
    headline: describeStuck(stuck),
    sentence: `${describeStuck(stuck)}: ${problem}`,
    errors: evidenceFrom(source, errors),
    evidence: evidenceFrom(source, [...revisionFacts(operator), ...conditions]),
    commands: [`oc describe pods -n openshift-${operatorNames[operator.kind]} -l app=installer`],
    ...(fix === undefined ? { remedy: { runbook: 'StaticPodRevision', target: status.nodeName } } : { fix }),
  };
}

/** What to do if StaticPodRevision would refuse for as long as the revision is stuck. */
function manualFix({ operator }: StuckRevision, context: DiagnosisContext): string | undefined {
  const object = `${operator.kind}/cluster`;
  const correct = `Correct the installer's error. If the revision then stays stuck, set a new spec.forceRedeploymentReason on ${object}.`;
  if (['Unmanaged', 'Removed'].includes(operator.managementState ?? ''))
    return `The operator installs nothing unless ${object} has managementState: Managed. Find out why it does not.`;
  if (isForcedRevisionPending(operator))
    return `cpr has already forced a revision, which did not help. ${correct}`;
  return isUpdating(context) || operator.nodeStatuses.length === 1 ? correct : undefined;
}
