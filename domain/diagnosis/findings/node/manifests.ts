import { errorClassOf } from '../../../cluster/host/error-classes.ts';
import { type Component, components } from '../../../cluster/host/programs.ts';
import type { MasterObservation } from '../../../cluster/observation.ts';
import { evidenceFrom, valueOf } from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import { loggedFact, ownErrorsOf } from '../../causes/own-errors.ts';
import { explainPod } from '../../configuration/pod-advice.ts';
import { misconfigurationOf } from '../../configuration/pods.ts';
import { configurationOf, explainResolvConf, explainStaticPodPath } from '../../configuration/units.ts';
import type { DiagnosisContext, FindingDefinition, Occurrence } from '../../definition.ts';
import { respondsLocally } from '../../programs.ts';
import { dataFaultOf } from '../etcd/members.ts';

export const manifestFindings = {
  /** This finding is derived from the others, so `differences/explain.ts` adds it after they have been found. */
  ConfigurationDiffers: {
    headline: 'NODE is misconfigured',
    find: () => undefined,
  },

  StaticPodMisconfigured: {
    headline: 'a static pod on NODE is misconfigured',
    breaks: 'manifests',
    symptomOf: 'manifests',
    find: (context) =>
      context.masters.flatMap(
        ({ master }) =>
          startsNoPods(master) ??
          components.flatMap((component) => misconfiguredPod(master, component, context) ?? []),
      ),
  },
} satisfies Record<string, FindingDefinition>;

/** The findings that an outage of each component can cause. */
const effects: Record<Component, string[]> = {
  etcd: ['EtcdQuorumLost', 'EtcdMemberUnhealthy', 'ApiServerUnhealthy'],
  'kube-apiserver': ['ApiServerUnhealthy'],
  'kube-controller-manager': ['SignerDown'],
  'kube-scheduler': ['SchedulerDown'],
};

export function misconfiguredPod(
  master: MasterObservation,
  component: Component,
  context: DiagnosisContext,
): Occurrence | undefined {
  const { observation } = context;
  // An operator would overwrite a corrected manifest.
  if (!platformOf(observation).members.manualRepairs.includes('manifest')) return undefined;
  if (component === 'etcd' && hasEtcdFinding(master, context)) return undefined;
  const found = misconfigurationOf(master, component);
  if (!found) return undefined;
  const isOutage = !respondsLocally(master, component) && effects[component].includes('ApiServerUnhealthy');
  // If no container is created, the last one's errors are from before the fault.
  const isNotCreated = ['manifest-invalid', 'manifest-missing', 'image-unavailable'].includes(found.kind);
  const fromKubelet = (valueOf(master.programs)?.errors ?? []).filter(
    (error) => ['manifest', 'image'].includes(errorClassOf(error) ?? '') && error.message.includes(component),
  );
  return {
    severity: isOutage ? 'critical' : 'warning',
    node: master.name,
    ...explainPod(master.name, component, found),
    evidence: evidenceFrom(master.host?.source ?? '', [`${found.file}: ${found.kind}`]),
    errors: isNotCreated
      ? fromKubelet.slice(0, 1).map((error) => loggedFact(master, error))
      : ownErrorsOf(master, component, observation),
    doesNotExplain: Object.values(effects)
      .flat()
      .filter((code) => !effects[component].includes(code)),
  };
}

/** Starting etcd is the wrong advice if its data is gone, its member was removed, or a recovery has stopped it. */
function hasEtcdFinding(master: MasterObservation, { members, etcd }: DiagnosisContext): boolean {
  const { name } = master;
  const member = members.find((one) => one.name === name)!;
  if (dataFaultOf(member) || valueOf(member.host)?.manifest.state === 'quarantined') return true;
  if (!member.host?.known && !hasEtcdFiles(master)) return true;
  return etcd?.fault?.node === name && !['transient', 'unexplained'].includes(etcd.fault.cause);
}

function hasEtcdFiles(master: MasterObservation): boolean {
  const { missingState = [], manifests = [] } = configurationOf(master) ?? {};
  return (
    manifests.some(({ path }) => path.endsWith('/etcd.yaml')) &&
    !missingState.some((path) => path.endsWith('/member'))
  );
}

function startsNoPods(master: MasterObservation): Occurrence | undefined {
  const found = explainStaticPodPath(master) ?? explainResolvConf(master);
  if (!found || components.some((component) => respondsLocally(master, component))) return undefined;
  return {
    severity: 'critical',
    node: master.name,
    ...found,
    evidence: evidenceFrom(master.host?.source ?? '', [found.sentence]),
  };
}
