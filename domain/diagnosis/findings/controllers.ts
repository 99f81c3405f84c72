import type { LeaderLease } from '../../cluster/functions.ts';
import { observedOnApiClock } from '../../cluster/kubelet/kubelet-csrs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { evidenceFrom, factOf, type Reading, valueOf } from '../../cluster/reading.ts';
import { checkSigner } from '../../run/preflight/masters.ts';
import { formatDuration } from '../../text.ts';
import { commandsFor, ownErrorsOf } from '../causes/own-errors.ts';
import type { FindingDefinition, Occurrence } from '../definition.ts';
import { failedContainerOf, faultOf, hasOwnCrash, programNames } from '../programs.ts';

/** Findings about the controller manager and the scheduler. */
export const controllerFindings = {
  SignerDown: {
    headline: ['the controller manager is down', 'the controller manager may be down'],
    breaks: 'controller manager',
    symptomOf: 'controller manager',
    find: ({ observation }) => {
      const { api, signer, origin, functions } = observation;
      // An unreachable API is a separate finding.
      if (!api.known) return undefined;
      const found = outageOf('kube-controller-manager', observation);
      if (found || origin || (functions && signer.known)) return found;
      const failure = checkSigner({ observation });
      return (
        failure && {
          severity: signer.known ? 'critical' : 'warning',
          sentence: failure.because,
          evidence: failure.evidence,
        }
      );
    },
  },

  SchedulerDown: {
    headline: 'the scheduler is down',
    breaks: 'scheduler',
    symptomOf: 'scheduler',
    find: ({ observation }) => (observation.api.known ? outageOf('kube-scheduler', observation) : undefined),
  },
} satisfies Record<string, FindingDefinition>;

const controllers = {
  'kube-controller-manager': 'no controllers run and no certificates are signed',
  'kube-scheduler': 'new pods stay Pending',
};
type Controller = keyof typeof controllers;

export function isController(program: string): program is Controller {
  return Object.hasOwn(controllers, program);
}

/** The component is down if no instance renews its Lease, or if every instance fails. */
export function outageOf(component: Controller, observation: Observation): Occurrence | undefined {
  const masters = observation.masters.filter(({ node }) => !valueOf(node)?.isArbiter);
  const lease = leaseOf(component, observation);
  const stale = lease?.known ? staleness(lease.value, observation) : undefined;
  const name = programNames[component];
  const shared = faultOfAll(masters, component);
  const [first] = masters;
  if (!first || (stale ?? shared) === undefined) return undefined;
  const where = masters.length === 1 ? first.name : 'every master';
  const problem =
    shared === undefined ? `${name} has no working leader: ${stale}` : `on ${where}, ${name} ${shared}`;
  return {
    severity: 'critical',
    program: component,
    sentence: `${problem}, so ${controllers[component]}`,
    evidence: [
      ...(lease?.known ? [factOf(lease, `Lease ${component}`, describeLease)] : []),
      ...masters.flatMap((master) =>
        evidenceFrom(master.programs?.source ?? '', [
          `${component} on ${master.name} ${faultOf(master, component) ?? 'shows no fault'}`,
        ]),
      ),
    ],
    errors: masters.flatMap((master) => ownErrorsOf(master, component, observation).slice(0, 2)),
    failedOn: {
      nodes: masters.filter((master) => faultOf(master, component)).map((master) => master.name),
      needed: masters.length,
    },
    commands: commandsFor(first, component),
    commandsOn: first.name,
  };
}

/** Undefined if the observation has no functional checks. Such an observation offers only `signer.alive`. */
function leaseOf(
  component: Controller,
  { functions, signer }: Observation,
): Reading<LeaderLease> | undefined {
  return functions && (component === 'kube-scheduler' ? functions.scheduler : signer);
}

function faultOfAll(masters: MasterObservation[], component: Controller): string | undefined {
  const faults = new Set(masters.map((master) => faultOf(master, component)));
  // A single instance is down during each of its restarts.
  const mayBeRestarting = masters.length === 1 && !hasOwnCrash(failedContainerOf(masters[0]!, component));
  if (faults.has(undefined) || mayBeRestarting) return undefined;
  return faults.size === 1 ? [...faults][0] : 'is failing';
}

function describeLease(lease: LeaderLease): string {
  return `held by ${lease.leaseHolder || 'nobody'}, renewed ${lease.leaseRenewedAt}, valid for ${lease.leaseDurationSeconds} s`;
}

/** OpenShift's controllers renew or acquire a Lease every 26 s. */
const RETRY_SECONDS = 35;
const LONGEST_LEASE_SECONDS = 600;

/** Why the Lease shows that there is no leader; undefined if there is one, or an election may be under way. */
function staleness(lease: LeaderLease, observation: Observation): string | undefined {
  const { leaseHolder, leaseRenewedAt, leaseDurationSeconds } = lease;
  const holder = observation.masters.find(({ name }) => name.split('.')[0] === leaseHolder.split(/[._]/)[0]);
  // The holder writes the renewal time by its own clock.
  const aheadMs = valueOf(holder?.host)?.clockAheadMs.min;
  const nowMs =
    aheadMs === undefined ? observedOnApiClock(observation) : Date.parse(observation.at) + aheadMs;
  const ageMs = nowMs - Date.parse(leaseRenewedAt);
  const age = formatDuration(ageMs, { pad: false });
  if (leaseHolder === '')
    return ageMs > RETRY_SECONDS * 1000 ? `its Lease has had no holder for ${age}` : undefined;
  if (leaseDurationSeconds > LONGEST_LEASE_SECONDS && !holder)
    return `its Lease is held for ${leaseDurationSeconds} s by ${leaseHolder}, which is not a master`;
  const limitSeconds = Math.min(leaseDurationSeconds, LONGEST_LEASE_SECONDS) + 10;
  return ageMs > limitSeconds * 1000
    ? `${leaseHolder.split('_')[0]} last renewed its Lease ${age} ago`
    : undefined;
}
