import { parseNotReadyNodes } from '../../cluster/kubelet/classification/from-must-gather.ts';
import type { ClusterOperator } from '../../cluster/platform-view.ts';
import { type Evidence, existing } from '../../cluster/reading.ts';
import { abridge, formatDuration, shortListOf } from '../../text.ts';
import {
  type DiagnosisContext,
  type FindingDefinition,
  isUpdateStuck,
  isUpdating,
  isWithinMinutes,
  type Occurrence,
  updaterTimeoutMinutes,
} from '../definition.ts';
import { operatorNames } from '../overview/impact.ts';
import { stuckRevisions } from '../revisions.ts';
import { slowDiskPattern } from './etcd/space.ts';

/** Findings that quote OpenShift's cluster operators. */
export const operatorFindings = {
  UpdateStuck: {
    headline: 'the OpenShift update is stuck',
    symptomOf: 'API writes',
    commands: ['oc adm upgrade', 'oc get clusteroperators'],
    find: (context) => {
      const { platform, at } = context.observation;
      const version = existing(platform.version);
      if (!version || !isUpdateStuck(context)) return undefined;
      const operators = unhealthyOperators(context);
      const duration = formatDuration(Date.parse(at) - Date.parse(version.since), { pad: false });
      const waiting =
        operators.length === 0 ? '' : `, and is blocked by ${shortListOf(operators.map(({ name }) => name))}`;
      const { failing } = version;
      const source = platform.version?.source ?? '';
      return {
        severity: 'warning',
        sentence: `the update to ${version.version} has been running for ${duration}${waiting}`,
        evidence: [],
        errors: [
          ...operatorFacts(operators, platform.clusterOperators.source),
          ...(failing ? [{ fact: `ClusterVersion is Failing: ${failing.message}`, source }] : []),
        ],
      };
    },
  },

  /** If another finding explains the degradation, this finding becomes its effect. */
  OperatorDegraded: {
    headline: 'OpenShift operators are degraded',
    symptomOf: 'control plane',
    find: (context) => {
      const { masters, platform } = context.observation;
      const degraded = unhealthyOperators(context).filter((one) => !hasStuckRevision(one, context));
      const blamed = new Set(degraded.flatMap(({ message }) => nodeIn(message, context) ?? []));
      const [only] = blamed.size === 1 ? blamed : [];
      const isSingleNode = masters.length === 1 && existing(context.observation.workers)?.length === 0;
      const nodeOf = ({ name, message }: ClusterOperator) =>
        isSingleNode
          ? masters[0]?.name
          : (nodeIn(message, context) ?? (perMasterOperators.includes(name) ? only : undefined));
      const faults = [...Map.groupBy(degraded, nodeOf)].map(([node, operators]) => {
        const found = degradedFinding(operators, platform.clusterOperators.source);
        return node === undefined ? found : Object.assign(found, { node });
      });
      return [...faults, ...updatingOperators(context)];
    },
  },
} satisfies Record<string, FindingDefinition>;

/** The operators that all others depend on, with the most fundamental first. */
const coreOperators = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'network',
  'dns',
  'openshift-apiserver',
  'ingress',
];

function depthOf({ name }: ClusterOperator): number {
  return coreOperators.includes(name) ? coreOperators.indexOf(name) : coreOperators.length;
}

function failingOperators({ observation }: DiagnosisContext): ClusterOperator[] {
  return (existing(observation.platform.clusterOperators) ?? [])
    .filter(({ degraded, available }) => degraded || !available)
    .toSorted((left, right) => depthOf(left) - depthOf(right));
}

/** The failing operators, except those that EtcdDiskSlow or an update explains. */
function unhealthyOperators(context: DiagnosisContext): ClusterOperator[] {
  return failingOperators(context).filter(
    (one) => !isBeingUpdated(one, context) && !(one.name === 'etcd' && slowDiskPattern.test(one.message)),
  );
}

/** RevisionStuck quotes such an operator and names the master. During an update, that finding may be only a note. */
function hasStuckRevision({ name, available, message }: ClusterOperator, context: DiagnosisContext): boolean {
  if (!available || isUpdating(context) || !/(Installer|MissingStaticPod)\w*Degraded/.test(message))
    return false;
  return stuckRevisions(context.observation).some(({ operator }) => operatorNames[operator.kind] === name);
}

function updatingOperators(context: DiagnosisContext): Occurrence[] {
  const operators = failingOperators(context).filter((one) => isBeingUpdated(one, context));
  if (operators.length === 0) return [];
  const states = Map.groupBy(operators, ({ available }) => (available ? 'degraded' : 'unavailable'));
  const summary = [...states]
    .map(([state, own]) => {
      const verb = own.length === 1 ? 'is' : 'are';
      return `${shortListOf(own.map(({ name }) => name))} ${verb} ${state}`;
    })
    .join('; ');
  return [
    {
      severity: 'info',
      headline: `during the update, ${summary}`,
      sentence: `during the update, ${summary}. An operator that stays so for ${updaterTimeoutMinutes} minutes is a fault`,
      evidence: operatorFacts(operators, context.observation.platform.clusterOperators.source),
    },
  ];
}

function operatorFacts(operators: ClusterOperator[], source: string): Evidence[] {
  const factOf = (name: string, since = 'an unknown time', message = '') => ({
    fact: `${name}, since ${since}: ${message}`,
    source,
  });
  return [
    ...operators.flatMap(({ name, alsoDegraded }) =>
      alsoDegraded ? factOf(name, alsoDegraded.since, alsoDegraded.message) : [],
    ),
    ...operators.map(({ name, since, message }) => factOf(name, since, message)),
  ];
}

function degradedFinding(operators: ClusterOperator[], source: string): Occurrence {
  const first = operators[0]!;
  const names = operators.slice(1).map(({ name }) => name);
  const more = names.length === 0 ? '' : `. Also degraded: ${shortListOf(names)}`;
  const noun = names.length === 1 ? 'operator' : 'operators';
  return {
    severity: 'warning',
    headline:
      names.length === 0
        ? `the operator ${first.name} is degraded`
        : `${first.name} and ${names.length} more ${noun} are degraded`,
    sentence: `the operator ${first.name} reports: ${abridge(first.message, 330).replace(/\.$/, '')}${more}`,
    evidence: operatorFacts(operators, source),
    commands: [`oc describe clusteroperator ${first.name}`],
  };
}

/** Whether the operator may be failing only because an update is replacing or installing it. */
function isBeingUpdated({ since }: ClusterOperator, context: DiagnosisContext): boolean {
  const { platform, at } = context.observation;
  return (
    isUpdating(context) &&
    !isUpdateStuck(context) &&
    isWithinMinutes(since ?? existing(platform.version)?.since, at, updaterTimeoutMinutes)
  );
}

/** These operators run pods on every master and degrade when one fails, often without naming it. */
const perMasterOperators = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'openshift-apiserver',
  'authentication',
  'monitoring',
  'control-plane-machine-set',
  'machine-config',
  'network',
  'dns',
];

/** The master that a message refers to, if there is exactly one. */
function nodeIn(message: string, { masters }: DiagnosisContext): string | undefined {
  const known = masters.map(({ master }) => master.name).filter((name) => message.includes(name));
  const named = new Set([...known, ...parseNotReadyNodes(message).map(({ node }) => node)]);
  return named.size === 1 ? [...named][0] : undefined;
}
