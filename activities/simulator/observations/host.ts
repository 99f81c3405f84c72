import { controlPlanePorts, type HostState, type HostUnit } from '../../../domain/cluster/host/host.ts';
import { components, type Programs } from '../../../domain/cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { secondsAfter } from './kubelet.ts';

const ok = () => ({ healthy: true, detail: 'ok' });
const ports = Object.keys(controlPlanePorts).map(Number);

/** Adds what only a diagnosis reads, all of it healthy wherever the observation could reach. */
export function withFunctionalChecks(observation: Observation): Observation {
  const { api, at, masters, signer } = observation;
  const fromApi = <T>(value: T, source: string) => (api.known ? known(value, source) : api);
  const lease = {
    leaseHolder: 'master-0_9d41',
    leaseRenewedAt: secondsAfter(at, -1),
    leaseDurationSeconds: 15,
  };
  if (signer.known && !signer.value.alive) signer.value.leaseRenewedAt = secondsAfter(at, -300);
  observation.functions = {
    scheduler: fromApi(lease, 'GET leases/kube-scheduler'),
    unavailableApis: fromApi([], 'GET apiservices'),
    events: fromApi([], 'GET events'),
  };
  for (const master of masters) {
    const { name, kubelet } = master;
    const source = `ssh ${name}: observe-host.sh`;
    master.host = kubelet.known ? known(healthyHost(master, observation), source) : kubelet;
    master.programs = kubelet.known ? known(healthyPrograms(name, at), source) : kubelet;
    master.podLogs = fromApi(ok(), `GET pods/log on ${name}`);
  }
  return observation;
}

function healthyHost(master: MasterObservation, { at, masters }: Observation): HostState {
  const unit = (name: string): HostUnit => ({
    name,
    activeState: 'active',
    subState: 'running',
    result: 'success',
    restarts: 0,
    startedAt: secondsAfter(at, -3600),
    invocationId: 'a1',
    recentFailures: 0,
  });
  const sizes = {
    totalBytes: 120 * 1024 ** 3,
    freeBytes: 90 * 1024 ** 3,
    totalInodes: 6e7,
    freeInodes: 5.9e7,
  };
  const validity = { notBefore: secondsAfter(at, -86_400), notAfter: secondsAfter(at, 29 * 86_400) };
  return {
    clockAheadMs: { min: -20, max: 30 },
    fileSystems: [{ paths: ['/var/lib/etcd', '/var/lib/kubelet'], readOnly: [], ...sizes }],
    memory: { totalBytes: 16 * 1024 ** 3, availableBytes: 9 * 1024 ** 3 },
    pressure: [],
    units: { kubelet: unit('kubelet'), runtime: unit('crio') },
    health: { 'kube-controller-manager': ok(), 'kube-scheduler': ok() },
    failingReadyChecks: [],
    localRead: ok(),
    listening: [...ports],
    connections: masters.flatMap(({ name: to }) =>
      to === master.name ? [] : ports.map((port) => ({ to, port })),
    ),
    admission: ['default', 'kube-system'].map((namespace) => ({
      namespace,
      outcome: 'admitted',
      message: '',
    })),
    certificates: [
      {
        name: '/etc/kubernetes/static-pod-resources/kube-apiserver-certs/secrets/aggregator-client/tls.crt',
        validity,
      },
    ],
  };
}

function healthyPrograms(node: string, at: string): Programs {
  const containers = components.map((name) => ({
    namespace: `openshift-${name}`,
    pod: `${name === 'kube-scheduler' ? 'openshift-' : ''}${name}-${node}`,
    name,
    running: true,
    restarts: 0,
    startedAt: secondsAfter(at, -3500),
  }));
  return { at, containers, errors: [] };
}
