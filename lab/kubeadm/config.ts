import { createHash, X509Certificate } from 'node:crypto';
import { stringify } from 'yaml';
import { REGISTRY } from '../base/images.ts';
import { labKubeletSettings } from '../cluster/node-files/kubelet.ts';
import { AUDIT_DIR, AUDIT_LOG } from '../cluster/node-files/paths.ts';
import { kernelConfigFile } from '../host/kernel.ts';
import { addressOf, apiIntName, endpointNode, INFRA, type LabSettings } from '../settings.ts';
import { CUSTOM_CONFIG } from './files.ts';
import { AUDIT_POLICY, INIT_NODE, type Installation, layoutOf } from './paths.ts';
import { releaseOf } from './releases.ts';
import { slowMachineConfig } from './slow-machine.ts';

interface Variant extends Installation {
  kubernetesVersion: string;
}

export interface ClusterInput extends Variant {
  settings: LabSettings;
  masters: readonly string[];
  etcdVersion: string;
  /** With this, kubeadm installs CoreDNS and kube-proxy. */
  corednsVersion?: string;
}

const WITHOUT_ADDONS = { dns: { disabled: true }, proxy: { disabled: true } };

const KUBE_PROXY = {
  apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
  kind: 'KubeProxyConfiguration',
  // The size of the connection table belongs to the host.
  conntrack: { maxPerCore: 0 },
  // There are no routes between the pod networks of the nodes.
  iptables: { masqueradeAll: true },
};

/** The file for `kubeadm init --config`. `certificateKey` encrypts the CAs that the other masters download. */
export function initConfig(cluster: ClusterInput, cgroupDriver: string, certificateKey: string): string {
  const kubelet = { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration' };
  return documents(
    {
      apiVersion: apiVersionOf(cluster),
      kind: 'InitConfiguration',
      nodeRegistration: nodeRegistration(cluster),
      certificateKey,
      ...slowMachineConfig(hasV1beta4(cluster)),
      ...(!cluster.corednsVersion && { skipPhases: ['addon/coredns', 'addon/kube-proxy'] }),
      ...(cluster.customized && CUSTOM_CONFIG.init),
    },
    clusterConfiguration(cluster),
    { ...kubelet, ...labKubeletSettings(cgroupDriver) },
    ...(cluster.corednsVersion ? [KUBE_PROXY] : []),
  );
}

function clusterConfiguration(cluster: ClusterInput): object {
  const { settings, masters, etcdVersion, customized, corednsVersion } = cluster;
  const args = {
    'audit-policy-file': AUDIT_POLICY,
    'audit-log-path': AUDIT_LOG,
    ...(customized && CUSTOM_CONFIG.apiServerArgs),
  };
  return {
    ...commonConfiguration(cluster),
    imageRepository: REGISTRY,
    ...(endpointNode(masters, customized) === INFRA && {
      controlPlaneEndpoint: `${addressOf(settings, INFRA)}:6443`,
    }),
    ...(hasV1beta4(cluster) && (corednsVersion ? { dns: { imageTag: corednsVersion } } : WITHOUT_ADDONS)),
    etcd: { local: { imageTag: `${etcdVersion}-0`, dataDir: layoutOf(cluster).etcdData } },
    apiServer: {
      certSANs: [apiIntName(settings)],
      extraArgs: hasV1beta4(cluster) ? Object.entries(args).map(([name, value]) => ({ name, value })) : args,
      extraVolumes: [
        {
          name: 'audit-policy',
          hostPath: AUDIT_POLICY,
          mountPath: AUDIT_POLICY,
          readOnly: true,
          pathType: 'File',
        },
        { name: 'audit-log', hostPath: AUDIT_DIR, mountPath: AUDIT_DIR, pathType: 'DirectoryOrCreate' },
      ],
    },
  };
}

interface JoinInput {
  apiUrl: string;
  /** PEM. */
  ca: string;
  token: string;
  /** Only for a master. */
  certificateKey?: string | undefined;
}

/** The file for `kubeadm join --config`. */
export function joinConfig(variant: Variant, { apiUrl, ca, token, certificateKey }: JoinInput): string {
  const publicKey = new X509Certificate(ca).publicKey.export({ type: 'spki', format: 'der' });
  const caCertHashes = [`sha256:${createHash('sha256').update(publicKey).digest('hex')}`];
  return documents({
    apiVersion: apiVersionOf(variant),
    kind: 'JoinConfiguration',
    discovery: { bootstrapToken: { apiServerEndpoint: new URL(apiUrl).host, token, caCertHashes } },
    ...(certificateKey && { controlPlane: { certificateKey } }),
    nodeRegistration: nodeRegistration(variant),
    ...slowMachineConfig(hasV1beta4(variant)),
  });
}

/** The file for commands that issue certificates. With it, kubeadm asks neither the API nor the internet. */
export function signingConfig(variant: Variant, validSeconds: number): string {
  return documents({
    ...commonConfiguration(variant),
    ...(hasV1beta4(variant) && { certificateValidityPeriod: `${validSeconds}s` }),
  });
}

function commonConfiguration(variant: Variant): object {
  return {
    apiVersion: apiVersionOf(variant),
    kind: 'ClusterConfiguration',
    // Without a version, kubeadm asks the internet for the newest.
    kubernetesVersion: variant.kubernetesVersion,
    ...(variant.customized && CUSTOM_CONFIG.certificates),
  };
}

function nodeRegistration(variant: Variant): object {
  return {
    criSocket: 'unix:///run/containerd/containerd.sock',
    imagePullPolicy: 'Never',
    ignorePreflightErrors: [
      ...(releaseOf(variant).ignorePreflightErrors ?? []),
      ...(kernelConfigFile() === undefined ? ['SystemVerification'] : []),
      ...(variant.customized ? CUSTOM_CONFIG.ignorePreflightErrors : []),
    ],
    ...(variant.customized && { name: INIT_NODE }),
  };
}

function apiVersionOf(variant: Variant): string {
  return `kubeadm.k8s.io/${releaseOf(variant).configApi}`;
}

export function hasV1beta4(variant: Variant): boolean {
  return releaseOf(variant).configApi === 'v1beta4';
}

function documents(...objects: object[]): string {
  return objects.map((object) => stringify(object)).join('---\n');
}
