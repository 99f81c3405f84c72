import type { LeaderLease } from '../../../domain/cluster/functions.ts';
import type { AdmissionProbe } from '../../../domain/cluster/host/host.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown, valueOf } from '../../../domain/cluster/reading.ts';
import { containerOf, crash, forDiagnosis, hostOf, logError, programsOf } from '../hosts.ts';
import { kubeletOf, masterOf, masters, observedAt, secondsAfter } from '../observations.ts';
import type { Fault } from './faults.ts';
import { becomesUnresponsive } from './nodes.ts';
import { rollOutRevision } from './platform.ts';

const webhookError =
  'failed calling webhook "guard.example.net": Post "https://127.0.0.1:9/": connect: connection refused';
const down = known({ healthy: false, detail: 'connection refused' }, 'ssh');

function answerProbes(observation: Observation, change: Partial<AdmissionProbe>, nodes = masters): void {
  for (const node of nodes)
    for (const probe of hostOf(observation, node).admission)
      if (probe.namespace === (change.namespace ?? probe.namespace)) Object.assign(probe, change);
}

function setSchedulerLease(
  observation: Observation,
  ageSeconds: number,
  change: Partial<LeaderLease> = {},
): void {
  const lease = valueOf(forDiagnosis(observation).functions?.scheduler) as LeaderLease;
  Object.assign(lease, { leaseRenewedAt: secondsAfter(observedAt, -ageSeconds) }, change);
}

/** Faults of the API server, admission and the controllers, and states that resemble them. */
export const componentFaults: Fault[] = [
  [
    'a webhook for pods fails closed',
    ['AdmissionFailing'],
    (observation) => answerProbes(observation, { outcome: 'failed', message: webhookError }),
    /^No pod .*guard.example.net fails closed.*connection refused/,
  ],
  [
    'a webhook for all resources fails closed, so that no Lease is renewed',
    [
      'AdmissionFailing',
      ...masters.map((name) => `NodeNotReady on ${name} < AdmissionFailing`),
      'SchedulerDown < AdmissionFailing',
    ],
    (observation) => {
      answerProbes(observation, { outcome: 'failed', message: webhookError });
      setSchedulerLease(observation, 60);
      for (const node of masters) {
        logError(observation, 'kubelet', `Failed to update lease: ${webhookError}`, { node });
        kubeletOf(observation, node).apiFaults!.timedOut = 1;
        becomesUnresponsive(observation, node);
      }
    },
    /guard.example.net .*Lease renewals/,
  ],
  [
    'a webhook for pods fails, which does not explain a stale Lease',
    ['AdmissionFailing', 'SchedulerDown'],
    (observation) => {
      answerProbes(observation, { outcome: 'failed', message: webhookError });
      setSchedulerLease(observation, 60);
    },
  ],
  [
    'every dry run times out',
    ['AdmissionFailing'],
    (observation) => answerProbes(observation, { outcome: 'timed out', message: 'no response' }),
  ],
  [
    'the dry runs on one busy master time out',
    [],
    (observation) => answerProbes(observation, { outcome: 'timed out' }, ['master-1']),
  ],
  [
    'the conversion webhook of one CRD is gone',
    ['ConversionWebhookFailing'],
    (observation) =>
      logError(
        observation,
        'kube-apiserver',
        'cacher (widgets.example.net): unexpected ListAndWatch error: failed to list example.net/v1, Kind=Widget: conversion webhook for example.net/v2, Kind=Widget failed: service "hook" not found',
      ),
    /webhook of widgets\.example\.net/,
  ],
  [
    "the scheduler's binding is gone, and its Lease is still fresh",
    ['DefaultPermissionsMissing'],
    (observation) => Object.assign(hostOf(observation, 'master-1'), { unauthorized: ['scheduler'] }),
    /scheduler .*bind/,
  ],
  [
    "the cluster never had a binding for kubeadm's administrators",
    [],
    (observation) => Object.assign(hostOf(observation, 'master-1'), { unauthorized: ['administrators'] }),
  ],
  [
    'a quota denies pods in kube-system',
    ['PodsDenied'],
    (observation) =>
      answerProbes(observation, {
        namespace: 'kube-system',
        outcome: 'denied',
        message: 'exceeded quota: none',
      }),
    /exceeded quota/,
  ],
  [
    'a policy denies pods in default, which does not excuse another fault',
    ['MirrorPodMissing on master-1', 'PodsDenied'],
    (observation) => {
      answerProbes(observation, { namespace: 'default', outcome: 'denied', message: 'label required' });
      masterOf(observation, 'master-1').mirrorPods = known([], 'GET');
    },
  ],
  [
    'a webhook failed for a few seconds',
    [],
    (observation) =>
      logError(observation, 'kube-apiserver', `Failed calling webhook, failing closed: ${webhookError}`, {
        firstAt: secondsAfter(observedAt, -6),
      }),
  ],
  [
    'an aggregated API has no endpoints',
    ['AggregatedApiUnavailable'],
    (observation) =>
      (forDiagnosis(observation).functions!.unavailableApis = known(
        [{ name: 'v1beta1.metrics.k8s.io', message: 'no endpoints' }],
        'GET',
      )),
    /v1beta1.metrics.k8s.io: no endpoints/,
  ],
  [
    'the API server rejects a flag, even during a rollout',
    ['ApiServerUnhealthy on master-1'],
    (observation) => {
      rollOutRevision(observation);
      crash(observation, 'kube-apiserver', 'Error: unknown flag: --etcd-serverz');
      masterOf(observation, 'master-1').apiServer = down;
    },
    /crash-looping.*code 1 \(3 restarts\).*--etcd-serverz/,
  ],
  [
    'the API server fails a readiness check',
    ['ApiServerUnhealthy on master-1'],
    (observation) => {
      hostOf(observation).failingReadyChecks = ['kms-providers'];
      masterOf(observation, 'master-1').apiServer = known({ healthy: false, detail: 'HTTP 500' }, 'ssh');
    },
    /readyz.*kms-providers/,
  ],
  [
    'a ready API server rejects valid certificates',
    ['ApiRequestsFailing on master-1'],
    (observation) => (hostOf(observation).localRead = { healthy: false, detail: '401 Unauthorized' }),
    /401 Unauthorized/,
  ],
  [
    'one master has another service account key',
    ['ServiceAccountKeysDiffer'],
    (observation) => {
      for (const { name } of observation.masters)
        hostOf(observation, name).serviceAccountKeys = [name === 'master-1' ? 'b2' : 'a1'];
    },
    /a1 on master-0 and master-2; b2 on master-1/,
  ],
  [
    'one API server rejects cpr’s token, so that some reads fail',
    ['ApiRequestsFailing', 'NodeNotReady on master-1 < ApiRequestsFailing'],
    (observation) => {
      logError(observation, 'kube-apiserver', 'Unable to authenticate the request: invalid bearer token', {
        node: 'master-2',
      });
      masterOf(observation, 'master-1').mirrorPods = unknown(
        'GET /api/v1/pods: 401 Unauthorized',
        'GET',
        'ApiForbidden',
      );
    },
    /master-2 .*invalid bearer token/,
  ],
  [
    'admission rejected a mirror pod a minute ago',
    ['MirrorPodMissing on master-1'],
    (observation) => {
      logError(observation, 'kubelet', 'Failed creating a mirror pod: violates PodSecurity', {
        ongoing: false,
      });
      masterOf(observation, 'master-1').mirrorPods = known([], 'GET');
    },
    /violates PodSecurity/,
  ],
  [
    'the API server cannot decrypt an object',
    ['ComponentErrors on master-1'],
    (observation) =>
      logError(
        observation,
        'kube-apiserver',
        'cacher (secrets): unexpected ListAndWatch error: unable to transform key',
      ),
    /unable to transform key/,
  ],
  [
    'a controller logs harmless errors',
    [],
    (observation) =>
      logError(observation, 'kube-controller-manager', 'Failed to watch: too old resource version'),
  ],
  [
    'the scheduler’s manifest was removed on every master, and its Lease has not expired yet',
    ['SchedulerDown'],
    (observation) => {
      for (const node of masters) {
        programsOf(observation, node).containers!.pop();
        kubeletOf(observation, node).manifests.pop();
      }
    },
    /every master.*manifest/,
  ],
  [
    'the scheduler has lost its permissions',
    ['SchedulerDown'],
    (observation) => {
      setSchedulerLease(observation, 60);
      logError(
        observation,
        'kube-scheduler',
        'error retrieving resource lock: User "system:kube-scheduler" cannot get resource "leases"',
      );
    },
    /1 min ago.*resource "leases"/,
  ],
  [
    'the scheduler has just released its Lease',
    [],
    (observation) => setSchedulerLease(observation, 20, { leaseHolder: '', leaseDurationSeconds: 1 }),
  ],
  [
    'something else holds the scheduler’s Lease for a day',
    ['SchedulerDown'],
    (observation) =>
      setSchedulerLease(observation, 5, { leaseHolder: 'laptop_1', leaseDurationSeconds: 86_400 }),
    /86400 s .*laptop_1/,
  ],
  [
    'one controller manager runs again after it was killed for lack of memory',
    ['StaticPodFailing on master-1'],
    (observation) =>
      Object.assign(containerOf(observation, 'kube-controller-manager'), {
        restarts: 2,
        startedAt: secondsAfter(observedAt, -3),
        lastExit: { code: 137, reason: 'OOMKilled', at: secondsAfter(observedAt, -4) },
      }),
    /137 \(OOMKilled, 2 restarts\)/,
  ],
  [
    'one controller manager runs again after it lost its Lease',
    [],
    (observation) => {
      crash(observation, 'kube-controller-manager', 'leaderelection lost');
      Object.assign(containerOf(observation, 'kube-controller-manager'), {
        running: true,
        startedAt: observedAt,
      });
    },
  ],
  [
    'a master has just rebooted',
    [],
    (observation) =>
      Object.assign(containerOf(observation, 'kube-apiserver'), {
        restarts: 1,
        startedAt: secondsAfter(observedAt, -20),
        lastExit: {
          code: 255,
          reason: 'Unknown',
          at: secondsAfter(observedAt, -30),
          error: 'an unrelated error',
        },
      }),
  ],
  [
    'the scheduler’s image cannot be pulled on one master',
    ['StaticPodFailing on master-1'],
    (observation) => {
      programsOf(observation).containers!.pop();
      logError(
        observation,
        'kubelet',
        'Error syncing pod: ErrImagePull: not found pod="a/openshift-kube-scheduler-master-1"',
      );
    },
    /ErrImagePull/,
  ],
  [
    'etcd keeps logging slow writes',
    ['EtcdDiskSlow on master-1'],
    (observation) => logError(observation, 'etcd', 'slow fdatasync (took 2.4s)'),
    /took 2.4s/,
  ],
];
