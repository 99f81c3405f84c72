import { dayMs, endsBefore, isCa } from '../../cluster/host/kubeadm-certificates.ts';
import type { PlanResult } from '../../run/runbook.ts';
import { planSteps } from '../../run/step.ts';
import { listOf } from '../../text.ts';
import { endOf, onlyNeedsRestart } from './needs.ts';
import type { Master } from './observation.ts';
import {
  renewalDirectory,
  type RenewalParameters,
  type RenewalPlan,
  type RenewalPlanInput,
} from './parameters.ts';
import { renewalSteps } from './steps.ts';

interface Surroundings {
  /** The names of all masters in the inventory. */
  all: string[];
  reached: Master[];
  nowMs: number;
}

export function planRenewal(input: RenewalPlanInput, surroundings: Surroundings): RenewalPlan {
  const { cluster, pins: params } = input;
  return {
    runbook: 'ControlPlaneCertificates',
    cluster,
    target: cluster,
    because: problemOf(params, surroundings),
    steps: planSteps(renewalSteps, input, cluster),
    proof: [
      'etcd and the API server present the certificates on disk, and these are valid',
      'every component has started since the renewal, and is healthy',
      'the controller manager and the scheduler renew their Leases',
      'a controller acts: the garbage collector deletes a test object',
    ],
    residualRisk: [
      `Until the last restart: ${impacts[params.mode]}`,
      ...endingCas(surroundings),
      ...leftOut(params, surroundings),
      ...(params.masters.some(({ kubelet }) => kubelet)
        ? [
            'The kubelets on worker nodes are not changed. Run `cpr diagnose` to see whether theirs have expired too.',
          ]
        : []),
      ...(params.ownTokenExpired ? [tokenAdvice(cluster)] : []),
      'Copies of admin.conf and super-admin.conf, such as ~/.kube/config, keep the old certificate. They stop working when it expires, and cannot be revoked before then.',
      "The new certificates are valid for one year, kubeadm's default, even if the cluster configures another period.",
      `${renewalDirectory(params.runId)} on ${namesOf(params)} contains the old private keys, and stays until you delete it.`,
    ],
    pins: params,
  };
}

function problemOf(params: RenewalParameters, { reached, nowMs }: Surroundings): string {
  if (params.mode === 'urgent')
    return `Certificates on ${namesOf(params)} have expired, expire within a day or are missing, and nothing renews them automatically.`;
  const renewed = reached.filter((master) => onlyNeedsRestart(master, nowMs)).map(({ name }) => name);
  const due = params.masters.map(({ node }) => node).filter((node) => !renewed.includes(node));
  return [
    renewed.length > 0 &&
      `Certificates on ${listOf(renewed)} were renewed, but the control plane has not restarted to load them.`,
    due.length > 0 &&
      `Certificates on ${listOf(due)} are due for renewal. The control plane stops working when they expire.`,
  ]
    .filter(Boolean)
    .join(' ');
}

const impacts: Record<RenewalParameters['mode'], string> = {
  rolling:
    'The API stays available through the other masters. Requests to the restarting master fail until the load balancer notices, and controllers may pause for about 20 seconds. Workloads keep running.',
  downtime: 'Expect downtime: the API is unavailable for up to a minute per restart. Workloads keep running.',
  urgent:
    'Expect downtime: the API may be unavailable until the restarts finish. They do not wait for a healthy control plane. Workloads keep running.',
};

function otherRestarts({ masters }: RenewalParameters): string[] {
  const names = new Set(
    masters.flatMap(({ containers = [] }) => containers.map((one) => one.replace(/.*\//, ''))),
  );
  if (names.size === 0) return [];
  return [
    `Static pods that mount a renewed file also restart, and are briefly unavailable: ${listOf([...names])}.`,
  ];
}

function endingCas({ reached, nowMs }: Surroundings): string[] {
  const ending = reached
    .flatMap(({ certificates }) => certificates)
    .filter((one) => isCa(one) && endsBefore(one, nowMs + 365 * dayMs))
    .map(
      (one) =>
        `The CA ${one.name} expires on ${endOf(one).slice(0, 10)}, before the new certificates do. They stop working then, so replace the CA first.`,
    );
  return [...new Set(ending)].toSorted();
}

function leftOut({ masters, mode }: RenewalParameters, { all }: Surroundings): string[] {
  const others = all.filter((name) => !masters.some(({ node }) => node === name));
  if (mode !== 'urgent' || others.length === 0) return [];
  return [
    `This run does not renew the certificates on ${listOf(others)}, which can wait or could not be inspected. Run \`cpr diagnose\` once all masters are back.`,
  ];
}

function tokenAdvice(cluster: string): string {
  return `cpr's own API token has expired, and a renewal does not replace it. Run \`cpr setup ${cluster}\` with a new copy of admin.conf.`;
}

function namesOf({ masters }: Pick<RenewalParameters, 'masters'>): string {
  return listOf(masters.map(({ node }) => node));
}

export function summaryOfRenewal({ because, pins: params }: RenewalPlan) {
  const inTurn = params.masters.length > 1 ? ' one master at a time' : '';
  return {
    title:
      params.mode === 'urgent'
        ? 'control plane certificates expired'
        : 'control plane certificates had to be replaced',
    problem: because,
    plan: `Back up the certificates, renew them, and restart the control plane${inTurn}.`,
    done: `Renewed the certificates and restarted the control plane on ${namesOf(params)}.`,
    impact: [
      impacts[params.mode],
      ...otherRestarts(params),
      ...(params.uninspected ?? []).map((node) => `${node} could not be inspected, and is not renewed.`),
    ].join(' '),
    success: 'Recovered when the new certificates are served, the Leases are renewed and a controller acts.',
    afterwards: 'Replace your copies of /etc/kubernetes/admin.conf, such as ~/.kube/config.',
  };
}

export function resultOfRenewal({ cluster, pins: params }: RenewalPlan): PlanResult {
  const left = params.uninspected && listOf(params.uninspected);
  const nextStep = [
    left &&
      `${left} could not be inspected. Run \`cpr diagnose ${cluster}\` to see why, then \`cpr recover ${cluster}\` again.`,
    params.ownTokenExpired && tokenAdvice(cluster),
  ]
    .filter(Boolean)
    .join(' ');
  return {
    sentence: `The control plane on ${namesOf(params)} runs with new certificates.`,
    ...(left && {
      serving: true,
      owed: { what: `A check of the certificates on ${left}`, keptBy: 'the health check' },
    }),
    ...(nextStep && { handOver: nextStep }),
  };
}
