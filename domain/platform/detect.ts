import type { Evidence } from '../cluster/reading.ts';
import type { PlatformName } from './platform.ts';

/** What the API shows about how a cluster was installed. */
export interface PlatformSigns {
  /** From `/version`: `v1.33.4+k3s1`. */
  version: string;
  /** A sample that includes the masters. `keys`: the keys of the Node's labels and annotations. */
  nodes: { name: string; isMaster: boolean; osImage: string; keys: string[] }[];
  /** The API servers' mirror pods, with the keys of their annotations. */
  apiServers: { namespace: string; name: string; keys: string[] }[];
}

/** `runs` completes "the cluster runs …". */
export type Detection = { evidence: Evidence[] } & (
  | { platformName: PlatformName }
  | { platformName?: never; runs: string }
);

export const unknownDistribution = 'an unknown or hosted Kubernetes distribution';

/** On this topology, Pacemaker runs etcd and the kubelets. `shell/lib/platform/platform.sh` reports the same text. */
export const twoNodesWithFencing = 'two-node OpenShift with fencing';

export function mayHaveFencing(platformName: PlatformName | undefined, masters: number): boolean {
  return platformName === 'openshift' && masters === 2;
}

/** `topology`: the `controlPlaneTopology` of OpenShift's Infrastructure. */
export function detectFencing(topology: string | undefined, source: string): Detection | undefined {
  if (topology !== 'DualReplica') return undefined;
  return { runs: twoNodesWithFencing, evidence: [{ fact: `controlPlaneTopology is ${topology}`, source }] };
}

type Sign = (signs: PlatformSigns) => Evidence | undefined;

function versionHas(suffix: string): Sign {
  return ({ version }) =>
    version.includes(suffix)
      ? { fact: `the API server's version is ${version}`, source: 'GET /version' }
      : undefined;
}

function nodeHas(prefix: string): Sign {
  return ({ nodes }) =>
    nodes.flatMap(({ name, keys }) =>
      keys
        .filter((key) => key.startsWith(prefix))
        .map((key) => ({ fact: `Node ${name} has ${key}`, source: 'GET nodes' })),
    )[0];
}

function nodeRuns(system: string): Sign {
  return ({ nodes }) => {
    const node = nodes.find(({ osImage }) => osImage.startsWith(system));
    return node && { fact: `Node ${node.name} runs ${node.osImage}`, source: 'GET nodes' };
  };
}

function apiServer(is: (pod: PlatformSigns['apiServers'][number]) => boolean, what: string): Sign {
  return ({ apiServers }) => {
    const pod = apiServers.find(is);
    return pod && { fact: `pod ${pod.namespace}/${pod.name} ${what}`, source: 'GET pods' };
  };
}

/** Self-managed derivatives such as EKS Anywhere have the same versions and labels, but their masters are Nodes. */
function withoutMasters(sign: Sign): Sign {
  return (signs) => (signs.nodes.some(({ isMaster }) => isMaster) ? undefined : sign(signs));
}

/** The first rule with a matching sign identifies the platform. */
const rules: [found: { platformName: PlatformName } | { runs: string }, ...signs: Sign[]][] = [
  [{ runs: 'RKE2' }, versionHas('+rke2')],
  [{ runs: 'k3s' }, versionHas('+k3s')],
  [{ runs: 'k0s' }, versionHas('+k0s')],
  [{ runs: 'MicroK8s' }, nodeHas('microk8s.io/cluster')],
  [
    { platformName: 'kubeadm' },
    apiServer(
      ({ keys }) => keys.some((key) => key.startsWith('kubeadm.kubernetes.io/')),
      "has kubeadm's annotation",
    ),
  ],
  [{ runs: 'Talos' }, nodeRuns('Talos'), nodeHas('talos.dev/')],
  [{ runs: 'EKS' }, withoutMasters(versionHas('-eks-'))],
  [{ runs: 'GKE' }, withoutMasters(versionHas('-gke.'))],
  [{ runs: 'AKS' }, withoutMasters(nodeHas('kubernetes.azure.com/cluster'))],
  [{ runs: 'a hosted control plane' }, withoutMasters(nodeHas('hypershift.openshift.io/'))],
  [
    { platformName: 'openshift' },
    apiServer(({ namespace }) => namespace === 'openshift-kube-apiserver', 'exists'),
    nodeHas('node.openshift.io/os_id'),
  ],
  [
    { runs: unknownDistribution },
    apiServer(({ namespace }) => namespace === 'kube-system', "lacks kubeadm's annotation"),
  ],
];

/** Undefined if nothing identifies the platform, as during an outage that has removed the mirror pods. */
export function detectPlatform(signs: PlatformSigns): Detection | undefined {
  for (const [found, ...tests] of rules) {
    const evidence = tests.flatMap((test) => test(signs) ?? []);
    if (evidence.length > 0) return { ...found, evidence };
  }
  return undefined;
}
