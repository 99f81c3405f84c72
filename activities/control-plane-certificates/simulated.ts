import type { ControlPlaneCertificate } from '../../domain/cluster/host/host.ts';
import { dayMs, signerOf } from '../../domain/cluster/host/kubeadm-certificates.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { known, unknown } from '../../domain/cluster/reading.ts';
import type { InspectedMaster } from '../../domain/runbooks/control-plane-certificates/observation.ts';
import type {
  MasterRenewal,
  RenewalPlanInput,
} from '../../domain/runbooks/control-plane-certificates/parameters.ts';
import { listOf } from '../../domain/text.ts';
import { failure } from '../common/failure.ts';
import { approvedNode, change, unchanged } from '../simulator/kubelet/actions.ts';
import { nodeIn, type SimulatedCluster, type SimulatedNode, type SimulatedPki } from '../simulator/state.ts';
import type { RenewalActivities } from './activities.ts';

const yearMs = 365 * dayMs;

/** Makes this a kubeadm cluster whose certificates end at these times. */
export function withKubeadmPki<Cluster extends SimulatedCluster>(
  cluster: Cluster,
  endsMs: number,
  kubeletEndsMs: number,
): Cluster {
  cluster.platformName = 'kubeadm';
  for (const node of Object.values(cluster.nodes))
    node.pki = { endsMs, kubeletEndsMs, caEndsMs: endsMs + 9 * yearMs, isLoaded: true, done: [] };
  return cluster;
}

export function simulatedRenewal(cluster: SimulatedCluster, clock: () => Date): RenewalActivities {
  const pkiOf = ({ pins: { scripts } }: RenewalPlanInput, node: string) => {
    const { pki } = approvedNode(cluster, { cluster: cluster.name, node, scripts });
    if (!pki) throw failure('WrongPlatform', `${node} is not a kubeadm master`);
    return pki;
  };
  /** Applies `effect` once per run to each planned master that `needs` it. */
  const once =
    (
      [action, done]: [string, string],
      needs: (master: MasterRenewal) => boolean,
      effect?: (pki: SimulatedPki) => void,
    ) =>
    async (input: RenewalPlanInput) => {
      let result = unchanged('Nothing was left to do.');
      const nodes = input.pins.masters.filter(needs).map(({ node }) => node);
      for (const node of nodes) {
        const [pki, record] = [pkiOf(input, node), `${input.pins.runId}/${action}`];
        if (pki.done.includes(record)) continue;
        pki.done.push(record);
        effect?.(pki);
        result = change(cluster, `${action} ${node}`, `${done} on ${listOf(nodes)}.`);
      }
      return result;
    };
  const nextYear = () => clock().getTime() + yearMs;
  return {
    inspectCertificates: async () => ({
      masters: Object.entries(cluster.nodes).flatMap(([name, node]) => {
        if (!node.pki) return [];
        const source = `ssh ${name}: inspect-certificates.sh`;
        const silent = unknown('connect: Connection refused', source, 'NodeUnreachable');
        return { name, seen: node.sshReachable ? known(inspected(node, node.pki), source) : silent };
      }),
    }),
    backUpCertificates: once(['back up certificates', 'Backed up the certificates'], () => true),
    renewWithKubeadm: once(
      ['renew certificates', 'Renewed the certificates'],
      ({ certificates }) => certificates.length > 0,
      (pki) => Object.assign(pki, { endsMs: nextYear(), isLoaded: false }),
    ),
    renewKubeletCertificates: once(
      ['renew kubelet', 'Renewed the kubelet certificates'],
      ({ kubelet }) => kubelet,
      (pki) => (pki.kubeletEndsMs = nextYear()),
    ),

    restartControlPlane: async ({ node, ...input }) => {
      const pki = pkiOf(input, node);
      const blocking = input.pins.mode === 'urgent' || pki.isLoaded ? [node] : Object.keys(cluster.nodes);
      for (const name of blocking) {
        const [fault] = faultsOf(nodeIn(cluster, name));
        if (fault !== undefined) throw failure('NotYetHealthy', `${name}: ${fault}`);
      }
      if (pki.isLoaded) return unchanged(`No container on ${node} needed a restart.`);
      pki.isLoaded = true;
      if (input.pins.mode === 'urgent') cluster.apiReachable = true;
      return change(cluster, `restart control plane ${node}`, `Restarted the control plane on ${node}.`);
    },

    proveCertificatesInUse: async ({ nodes, ...input }) => {
      const outdated = nodes.find((node) => !pkiOf(input, node).isLoaded);
      if (outdated !== undefined) throw failure('NotYetHealthy', `${outdated} has not restarted`);
      const postconditions = nodes.map((node) => `${node} presents its new certificates`);
      return { changed: false, sentence: `Verified: ${postconditions.join('; ')}.`, proofs: postconditions };
    },
  };
}

/** Adds the certificates of kubeadm masters to an observation for a diagnosis. */
export function withCertificates(observation: Observation, cluster: SimulatedCluster): Observation {
  for (const { name, host } of observation.masters) {
    const pki = cluster.nodes[name]?.pki;
    if (pki && host?.known) host.value.certificates = certificatesOf(pki);
  }
  return observation;
}

export function certificatesOf({ endsMs, kubeletEndsMs, caEndsMs }: SimulatedPki): ControlPlaneCertificate[] {
  return [
    ...[...new Set(Object.values(signerOf))].map((role) => certificate(role, caEndsMs, 10)),
    ...Object.keys(signerOf).map((role) => certificate(role, endsMs)),
    { ...certificate('kubelet', kubeletEndsMs), name: '/var/lib/kubelet/pki/kubelet-client-current.pem' },
  ];
}

function certificate(role: string, endsMs: number, years = 1): ControlPlaneCertificate {
  const notBefore = new Date(endsMs - years * yearMs).toISOString();
  return {
    name: role.endsWith('.conf') ? `/etc/kubernetes/${role}` : `/etc/kubernetes/pki/${role}.crt`,
    role,
    validity: { notBefore, notAfter: new Date(endsMs).toISOString() },
    signedBy: 'local CA',
  };
}

function inspected(node: SimulatedNode, pki: SimulatedPki): InspectedMaster {
  return {
    certificates: certificatesOf(pki),
    faults: faultsOf(node),
    startedAt: {},
    kubeadm: 'v1.34.3',
    versions: ['v1.34.3'],
    clockErrorMs: 0,
    freeBytes: 20_000_000_000,
  };
}

function faultsOf({ sshReachable, kubeletActive, etcdHealthy, apiServerHealthy }: SimulatedNode): string[] {
  const health = {
    SSH: sshReachable,
    kubelet: kubeletActive,
    etcd: etcdHealthy,
    'kube-apiserver': apiServerHealthy,
  };
  return Object.entries(health).flatMap(([name, isHealthy]) => (isHealthy ? [] : `${name} is not healthy`));
}
