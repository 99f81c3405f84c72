import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { crash, forDiagnosis, hostOf, logError } from '../hosts.ts';
import { masterOf, nodeOf, observedAt, secondsAfter, unreachableBySsh } from '../observations.ts';
import type { Fault } from './faults.ts';
import { becomesUnresponsive } from './nodes.ts';

const down = known({ healthy: false, detail: 'connection refused' }, 'ssh');
const diskOf = (observation: Observation) => hostOf(observation).fileSystems[0]!;

function crashLoop(observation: Observation, unit: 'kubelet' | 'runtime', error: string): void {
  const failing = { activeState: 'activating', subState: 'auto-restart', restarts: 7, recentFailures: 7 };
  Object.assign(hostOf(observation).units[unit], failing, { lastExit: 'status=1/FAILURE', error });
}

function block(observation: Observation, from: string, to: string, ports: number[]): void {
  for (const connection of hostOf(observation, from).connections)
    if (connection.to === to && ports.includes(connection.port))
      connection.failure = { kind: 'unreachable', error: 'Connection timed out after 1500 milliseconds' };
}

function setValidity(observation: Observation, fromDays: number, untilDays: number): void {
  const [notBefore, notAfter] = [fromDays, untilDays].map((days) => secondsAfter(observedAt, days * 86_400));
  hostOf(observation).certificates[0]!.validity = { notBefore: notBefore!, notAfter: notAfter! };
}

/** Faults of a master's resources, units and connections, and states that resemble them. */
export const hostFaults: Fault[] = [
  ['all functional checks pass', [], forDiagnosis],
  [
    'the etcd file system is full, and etcd has exited',
    ['DiskFull on master-1', 'EtcdMemberUnhealthy on master-1 < DiskFull on master-1'],
    (observation) => {
      Object.assign(diskOf(observation), { freeBytes: 0, largest: '/var/lib/etcd/dump (90.0 GiB)' });
      masterOf(observation, 'master-1').etcd = down;
    },
    /\/var\/lib\/etcd .* 0 B of 120.0 GiB.*\/var\/lib\/etcd\/dump/,
  ],
  [
    'a disk is only almost full, which does not explain a failure',
    ['EtcdMemberUnhealthy on master-1', 'DiskFull on master-1'],
    (observation) => {
      diskOf(observation).freeBytes = 1024 ** 3;
      masterOf(observation, 'master-1').etcd = down;
    },
  ],
  ['a large disk has 5% free', [], (observation) => (diskOf(observation).freeBytes = 6 * 1024 ** 3)],
  [
    'no inodes are free',
    ['DiskFull on master-1'],
    (observation) => (diskOf(observation).freeInodes = 0),
    /0 of \d+ inodes/,
  ],
  [
    'the file system has no inode limit',
    [],
    (observation) => Object.assign(diskOf(observation), { totalInodes: 0, freeInodes: 0 }),
  ],
  [
    'a directory is read-only',
    ['DiskReadOnly on master-1'],
    (observation) => diskOf(observation).readOnly.push('/var/lib/etcd'),
  ],
  [
    'memory is low',
    ['NodeUnderPressure on master-1'],
    (observation) => (hostOf(observation).memory!.availableBytes = 1e8),
  ],
  [
    'the kubelet reports PIDPressure',
    ['NodeUnderPressure on master-1'],
    (observation) => hostOf(observation).pressure.push('PIDPressure'),
    /PIDPressure/,
  ],
  [
    'one clock is behind',
    ['ClockSkew on master-1'],
    (observation) => (hostOf(observation).clockAheadMs = { min: -94_100, max: -94_020 }),
    /1 min 34 s behind master-0/,
  ],
  [
    'a slow SSH call makes a clock reading imprecise',
    [],
    (observation) => (hostOf(observation).clockAheadMs = { min: -50, max: 9000 }),
  ],
  [
    'the clock of the controller manager’s leader is behind, so its Lease only appears stale',
    ['ClockSkew on master-0'],
    (observation) => {
      hostOf(observation, 'master-0').clockAheadMs = { min: -94_100, max: -94_020 };
      if (observation.signer.known)
        Object.assign(observation.signer.value, {
          leaseRenewedAt: secondsAfter(observedAt, -95),
          alive: false,
        });
    },
  ],
  [
    'the kubelet exits at startup, and its log has old timeouts',
    ['KubeletCrashLooping on master-1'],
    (observation, kubelet) => {
      crashLoop(
        observation,
        'kubelet',
        'failed to load kubelet config file: yaml: line 3: did not find expected key',
      );
      kubelet.apiFaults!.timedOut = 2;
      becomesUnresponsive(observation);
    },
    /status=1\/FAILURE \(7 restarts\).*yaml: line 3/,
  ],
  [
    'the kubelet does not renew its Lease, and its timeouts have stopped',
    ['NodeNotReady on master-1'],
    (observation, kubelet) => {
      logError(observation, 'kubelet', 'Failed to update lease: context deadline exceeded', {
        ongoing: false,
      });
      kubelet.apiFaults!.timedOut = 2;
      becomesUnresponsive(observation);
    },
    /Lease\. $/,
  ],
  [
    'the container runtime exits at startup, and the kubelet with it',
    [
      'ContainerRuntimeFailing on master-1',
      'KubeletCrashLooping on master-1 < ContainerRuntimeFailing on master-1',
      'ContainerRuntimeHung on master-1 < ContainerRuntimeFailing on master-1',
    ],
    (observation, kubelet) => {
      crashLoop(observation, 'runtime', 'toml: line 1: expected character =');
      crashLoop(observation, 'kubelet', 'validate service connection: connection refused');
      kubelet.runtime = 'silent';
    },
    /crio exited .*toml: line 1/,
  ],
  [
    'the network plugin is not ready, which does not explain a static pod',
    ['EtcdMemberUnhealthy on master-1', 'NodeNotReady on master-1'],
    (observation) => {
      Object.assign(nodeOf(observation, 'master-1'), {
        ready: 'False',
        readyMessage: 'container runtime network not ready',
      });
      crash(observation, 'etcd', 'flag provided but not defined: -quota');
      masterOf(observation, 'master-1').etcd = down;
    },
  ],
  [
    'the Node was deleted',
    ['NodeDeleted on master-1'],
    (observation) =>
      (masterOf(observation, 'master-1').node = unknown(
        'GET /api/v1/nodes/master-1: 404 nodes "master-1" not found',
        '',
      )),
    /role labels/,
  ],
  [
    'a master has just died, and its Node is still Ready',
    ['NodeUnreachable on master-1'],
    (observation) => {
      unreachableBySsh(observation, 'master-1');
      for (const from of ['master-0', 'master-2'])
        block(observation, from, 'master-1', [2379, 2380, 6443, 10250]);
    },
    /other masters/,
  ],
  [
    'the etcd peer port of a master is blocked',
    ['ConnectionFailing on master-1', 'EtcdMemberUnhealthy on master-1 < ConnectionFailing on master-1'],
    (observation) => {
      for (const from of ['master-0', 'master-2']) block(observation, from, 'master-1', [2380]);
      masterOf(observation, 'master-1').etcd = known({ healthy: false, detail: 'no leader' }, 'ssh');
    },
    /2380 \(etcd peer\).*master-0 and master-2 to master-1/,
  ],
  [
    'another process has taken the port of etcd',
    ['EtcdMemberUnhealthy on master-1'],
    (observation) => {
      block(observation, 'master-0', 'master-1', [2380]);
      crash(observation, 'etcd', 'bind: address already in use');
      masterOf(observation, 'master-1').etcd = down;
    },
    /address already in use/,
  ],
  [
    'a connection fails because nothing listens',
    ['ApiServerUnhealthy on master-1'],
    (observation) => {
      block(observation, 'master-0', 'master-1', [6443]);
      hostOf(observation).listening = [2379, 2380, 10250];
      masterOf(observation, 'master-1').apiServer = down;
    },
  ],
  [
    'a node can no longer resolve the API, but its kubelet is still connected',
    ['ConnectionFailing on master-1'],
    (observation, kubelet) => {
      forDiagnosis(observation);
      kubelet.identity = { accepted: 'unknown', detail: 'Could not resolve host: api-int.example.net' };
    },
    /Could not resolve host/,
  ],
  [
    'a kubelet rejects the API server',
    ['PodLogsUnavailable on master-1'],
    (observation) =>
      (masterOf(forDiagnosis(observation), 'master-1').podLogs = known(
        { healthy: false, detail: 'Unauthorized' },
        'GET',
      )),
    /Unauthorized/,
  ],
  [
    'a certificate has expired',
    ['ControlPlaneCertificateInvalid on master-1'],
    (observation) => setValidity(observation, -33, -3),
    /3 days ago/,
  ],
  [
    'a certificate was not rotated',
    ['ControlPlaneCertificateInvalid on master-1'],
    (observation) => setValidity(observation, -28, 2),
    /in 2 days/,
  ],
  [
    'a short-lived certificate is halfway through its lifetime',
    [],
    (observation) => setValidity(observation, -0.5, 0.5),
  ],
];
