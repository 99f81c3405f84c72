import type { AdmissionProbe } from '../../../cluster/host/host.ts';
import type { MasterObservation, Observation } from '../../../cluster/observation.ts';
import { type Evidence, evidenceFrom, valueOf } from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import { shortListOf } from '../../../text.ts';
import { eventsIn, loggedBy, loggedFact, loggedRecently } from '../../causes/own-errors.ts';
import { type FindingDefinition, isUpdating, isWithinMinutes, type Occurrence } from '../../definition.ts';
import { persistentErrorsOf } from '../../programs.ts';
import { gatherErrors } from '../archive.ts';

/** Findings about admission and about the APIs that extend the API server. */
export const admissionFindings = {
  AdmissionFailing: {
    headline: ['admission rejects requests', 'admission rejects some requests'],
    breaks: 'API writes',
    symptomOf: 'etcd',
    commands: ['kubectl get validatingwebhookconfigurations', 'kubectl get mutatingwebhookconfigurations'],
    find: ({ observation }) => {
      const leases = observation.masters.flatMap(leaseRejections);
      const found = failedProbe(observation) ?? reportedFailure(observation);
      if (leases.length === 0)
        return found && { ...found, doesNotExplain: delaysLeases(observation) ? [] : leaseFindings };
      const errors = [...leases.slice(0, 1), ...(found?.errors ?? [])];
      const by = rejecterIn(errors);
      return {
        severity: 'critical',
        headline: `${by} rejects Lease renewals`,
        sentence: `${by} rejects requests, including the Lease renewals that keep nodes Ready and controllers running`,
        evidence: leases.slice(1),
        errors,
      };
    },
  },

  /** Separate from AdmissionFailing, because it may be intended and so explains no other finding. */
  PodsDenied: {
    headline: 'admission denies pods',
    find: ({ observation }) => deniedProbe(observation),
  },

  ConversionWebhookFailing: {
    headline: 'the conversion webhook of a CRD is failing',
    symptomOf: 'etcd',
    commands: ['kubectl describe crd <name>'],
    find: ({ observation: { masters } }) => {
      const errors = masters.flatMap((master) =>
        persistentErrorsOf(master, 'conversion').map((error) => loggedFact(master, error)),
      );
      if (errors.length === 0) return undefined;
      return {
        severity: 'warning',
        sentence: `the conversion webhook of ${shortListOf([...new Set(errors.map(crdIn))])} is failing, so these custom resources cannot be listed`,
        evidence: errors.slice(1),
        errors: errors.slice(0, 1),
      };
    },
  },

  AggregatedApiUnavailable: {
    headline: 'an aggregated API is unavailable',
    symptomOf: 'etcd',
    find: (context) => {
      const { functions, at } = context.observation;
      const [first, ...more] = valueOf(functions?.unavailableApis) ?? [];
      if (!first) return undefined;
      const all = [first, ...more];
      // An update restarts their servers.
      const isExpected = isUpdating(context) && all.every(({ since }) => isWithinMinutes(since, at, 10));
      const subject = more.length === 0 ? `${first.name} is` : `${first.name} and ${more.length} more are`;
      return {
        severity: isExpected ? 'info' : 'warning',
        sentence: `the APIService ${subject} not available, which also blocks namespace deletion and garbage collection`,
        evidence: [],
        errors: evidenceFrom(
          functions?.unavailableApis.source ?? '',
          all.slice(0, 20).map(({ name, message }) => `${name}: ${message}`),
        ),
        commands: ['kubectl get apiservices | grep False'],
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

/** Only the watch cache logs the CRD's name. Other errors have its group and kind. */
function crdIn({ fact }: Evidence): string {
  const [, name] = /cacher \(([a-z0-9.-]+)\)/.exec(fact) ?? [];
  const [, group, kind] = /conversion webhook for ([^/ ]+)\/\w+, Kind=(\w+)/.exec(fact) ?? [];
  return name ?? (kind === undefined ? 'a CRD' : `${kind}.${group}`);
}

/** Admission can cause these findings only if it rejects or delays Lease renewals. */
const leaseFindings = [
  'WritesRefused',
  'NodesLostTogether',
  'NodeNotReady',
  'KubeletCutOff',
  'WorkersNotReady',
  'SignerDown',
  'SchedulerDown',
  'StaticPodFailing',
];

const rejection = /failed calling webhook "|admission webhook ".*" denied|ValidatingAdmissionPolicy '/;

function leaseRejections(master: MasterObservation): Evidence[] {
  return (['kubelet', 'kube-controller-manager', 'kube-scheduler'] as const).flatMap((program) =>
    loggedBy(
      master,
      program,
      ({ message }) => /\b(?:lease|lock)\b/i.test(message) && rejection.test(message),
    ),
  );
}

/** A webhook that fails open rejects nothing, but its timeout can be longer than that of a Lease renewal. */
function delaysLeases(observation: Observation): boolean {
  const timeouts = observation.masters.flatMap((master) =>
    loggedRecently(master, /Failed to update (lock|lease).*(Timeout|deadline) exceeded/),
  );
  return timeouts.length > 0 && probesOf(observation).some(({ outcome }) => outcome === 'timed out');
}

function rejecterIn(errors: Evidence[]): string {
  const text = errors.map(({ fact }) => fact).join('\n');
  const [, webhook] = /webhook "([^"]+)"/.exec(text) ?? [];
  const [, policy] = /ValidatingAdmissionPolicy '([^']+)'/.exec(text) ?? [];
  if (webhook !== undefined) return `the webhook ${webhook}`;
  return policy === undefined ? 'admission' : `the policy ${policy}`;
}

/** Returns only the probes that went through a ready API server. */
function probesOf({ masters }: Observation): (AdmissionProbe & Evidence)[] {
  return masters.flatMap(({ name, host, apiServer }) =>
    (valueOf(apiServer)?.healthy ? (valueOf(host)?.admission ?? []) : []).map((probe) =>
      Object.assign(
        { fact: `dry run in ${probe.namespace} on ${name}: ${probe.message}`, source: host?.source ?? '' },
        probe,
      ),
    ),
  );
}

function factsOf(probes: Evidence[]): Evidence[] {
  return probes.map(({ fact, source }) => ({ fact, source }));
}

function failedProbe(observation: Observation): Occurrence | undefined {
  const all = probesOf(observation);
  // One slow response can be a busy master, and an unhealthy etcd member stalls any request.
  const isEtcdHealthy = observation.masters.every(({ etcd }) => valueOf(etcd)?.healthy);
  const isStalled = ({ namespace }: AdmissionProbe) =>
    isEtcdHealthy && all.every((one) => one.namespace !== namespace || one.outcome === 'timed out');
  const failed = all.filter((probe) => probe.outcome === 'failed' || isStalled(probe));
  const [first] = failed;
  if (!first) return undefined;
  const errors = [
    ...(first.outcome === 'failed' ? [] : loggedFailures(observation)),
    ...factsOf(failed.slice(0, 1)),
  ];
  const by = rejecterIn(errors);
  const what = first.outcome === 'failed' ? `${by} fails closed` : `${by} does not respond in time`;
  const effect = failed.length === all.length ? 'no pod can be created' : 'some pods cannot be created';
  return {
    severity: 'critical',
    headline: 'pods cannot be created: admission is failing',
    sentence: `${effect}, because ${what}`,
    fix: "Repair the webhook's service, or save its configuration and delete it.",
    evidence: factsOf(failed.slice(1)),
    errors,
  };
}

function loggedFailures({ masters }: Observation): Evidence[] {
  return masters.flatMap((master) =>
    loggedBy(master, 'kube-apiserver', ({ message }) => /failing (closed|open)/.test(message)),
  );
}

/** Counts only repeated errors in logs and events, because a webhook also fails briefly whenever its pods restart. */
function reportedFailure(observation: Observation): Occurrence | undefined {
  const { masters, at, origin } = observation;
  const logged = masters.flatMap((master) =>
    persistentErrorsOf(master, 'webhook').map((error) => loggedFact(master, error)),
  );
  const gathering = gatherErrors(observation).filter(({ fact }) => rejection.test(fact));
  const events = eventsIn(
    observation,
    ({ message, count, lastAt }) =>
      count >= 10 && isWithinMinutes(lastAt, at, 5) && message.includes('failed calling webhook'),
  );
  // On a live cluster, an event can be older than the repair.
  const errors = [...gathering, ...logged, ...(origin || logged.length > 0 ? events : [])];
  if (errors.length === 0) return undefined;
  return {
    severity: gathering.length > 0 || (origin && events.length > 0) ? 'critical' : 'warning',
    headline: 'an admission webhook is failing',
    sentence: `${rejecterIn(errors)} fails closed, so the API server rejects every request that it matches`,
    evidence: errors.slice(1),
    errors: errors.slice(0, 1),
  };
}

/**
 * A policy may deny the probe's pod on purpose. The denial is a warning only in the control plane's namespace, where
 * the policy would also deny mirror pods.
 */
function deniedProbe(observation: Observation): Occurrence | undefined {
  const denied = probesOf(observation).filter(({ outcome }) => outcome === 'denied');
  const first = denied.find(({ namespace }) => namespace === 'kube-system') ?? denied[0];
  if (!first) return undefined;
  const errors = factsOf([first]);
  const isSystem = first.namespace === platformOf(observation).layout.schedulerNamespace;
  return {
    severity: isSystem ? 'warning' : 'info',
    headline: `admission denies pods in ${first.namespace}`,
    sentence: `${rejecterIn(errors)} denied a dry-run pod in the namespace ${first.namespace}`,
    evidence: [],
    errors,
    commands: [
      `kubectl get resourcequotas -n ${first.namespace}`,
      'kubectl get validatingadmissionpolicybindings',
    ],
  };
}
