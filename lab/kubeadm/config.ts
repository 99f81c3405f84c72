import { createHash, X509Certificate } from 'node:crypto';
import { stringify } from 'yaml';
import { REGISTRY } from '../base/images.ts';
import { labKubeletSettings } from '../cluster/node-files/kubelet.ts';
import { AUDIT_DIR, AUDIT_LOG } from '../cluster/node-files/paths.ts';
import { addressOf, apiIntName, INFRA, type LabSettings } from '../settings.ts';
import { AUDIT_POLICY } from './paths.ts';

const apiVersion = 'kubeadm.k8s.io/v1beta4';
const nodeRegistration = { criSocket: 'unix:///run/containerd/containerd.sock', imagePullPolicy: 'Never' };

export interface ClusterInput {
  settings: LabSettings;
  masters: readonly string[];
  kubernetesVersion: string;
}

/** The file for `kubeadm init --config`. `certificateKey` encrypts the CAs that the other masters download. */
export function initConfig(cluster: ClusterInput, cgroupDriver: string, certificateKey: string): string {
  const kubelet = { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration' };
  return documents(
    { apiVersion, kind: 'InitConfiguration', nodeRegistration, certificateKey },
    clusterConfiguration(cluster),
    { ...kubelet, ...labKubeletSettings(cgroupDriver) },
  );
}

function clusterConfiguration({ settings, masters, kubernetesVersion }: ClusterInput): object {
  return {
    apiVersion,
    kind: 'ClusterConfiguration',
    // Without a version, kubeadm asks the internet for the newest.
    kubernetesVersion,
    imageRepository: REGISTRY,
    ...(masters.length > 1 && { controlPlaneEndpoint: `${addressOf(settings, INFRA)}:6443` }),
    // The lab has no images for these add-ons.
    dns: { disabled: true },
    proxy: { disabled: true },
    apiServer: {
      certSANs: [apiIntName(settings)],
      extraArgs: [
        { name: 'audit-policy-file', value: AUDIT_POLICY },
        { name: 'audit-log-path', value: AUDIT_LOG },
      ],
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
export function joinConfig({ apiUrl, ca, token, certificateKey }: JoinInput): string {
  const publicKey = new X509Certificate(ca).publicKey.export({ type: 'spki', format: 'der' });
  const caCertHashes = [`sha256:${createHash('sha256').update(publicKey).digest('hex')}`];
  return documents({
    apiVersion,
    kind: 'JoinConfiguration',
    discovery: { bootstrapToken: { apiServerEndpoint: new URL(apiUrl).host, token, caCertHashes } },
    ...(certificateKey && { controlPlane: { certificateKey } }),
    nodeRegistration,
  });
}

/** The file for commands that issue certificates. With it, kubeadm asks neither the API nor the internet. */
export function signingConfig(kubernetesVersion: string, validSeconds: number): string {
  return documents({
    apiVersion,
    kind: 'ClusterConfiguration',
    kubernetesVersion,
    certificateValidityPeriod: `${validSeconds}s`,
  });
}

function documents(...objects: object[]): string {
  return objects.map((object) => stringify(object)).join('---\n');
}
