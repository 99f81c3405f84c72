import { stringify } from 'yaml';
import { BOOTSTRAP_KUBECONFIG, KUBELET_KUBECONFIG, MANIFESTS } from './paths.ts';

/** `/etc/kubernetes/kubelet.conf`: OpenShift's settings, followed by those of a small lab without a registry. */
export function kubeletConfig(
  cgroupDriver: string,
  runtime = 'unix:///run/containerd/containerd.sock',
): string {
  return stringify({
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    staticPodPath: MANIFESTS,
    containerRuntimeEndpoint: runtime,
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: '/etc/kubernetes/kubelet-ca.crt' },
    },
    authorization: { mode: 'Webhook' },
    rotateCertificates: true,
    serverTLSBootstrap: true,
    nodeStatusUpdateFrequency: '10s',
    nodeStatusReportFrequency: '5m',
    enforceNodeAllocatable: ['pods'],
    clusterDomain: 'cluster.local',
    resolvConf: '/etc/resolv.conf',
    volumePluginDir: '/var/lib/kubelet/volumeplugins',
    ...labKubeletSettings(cgroupDriver),
    logging: { verbosity: 2 },
  });
}

/** What a kubelet needs to run in the lab's namespaces. */
export function labKubeletSettings(cgroupDriver: string): object {
  return {
    cgroupDriver,
    cgroupRoot: '/',
    failCgroupV1: false,
    failSwapOn: false,
    // The limit cannot be raised without CAP_SYS_RESOURCE, and may be as low as 20000.
    maxOpenFiles: 16_384,
    // Without a registry, a deleted image cannot be pulled again.
    imageGCHighThresholdPercent: 100,
    imageMaximumGCAge: '0s',
    // By default, DiskPressure outlasts its cause by five minutes.
    evictionPressureTransitionPeriod: '10s',
    evictionHard: {
      'memory.available': '50Mi',
      'nodefs.available': '1%',
      'nodefs.inodesFree': '1%',
      'imagefs.available': '1%',
    },
  };
}

/** Flags and restart settings match OpenShift's on-premises unit, which listens only on the node's address. */
export function kubeletUnit(node: string): string {
  return `[Unit]
Description=Kubernetes Kubelet
Requires=containerd.service
Wants=lab-images.service network-online.target
After=containerd.service lab-images.service network-online.target

[Service]
Type=notify
EnvironmentFile=-/etc/kubernetes/kubelet-env
Environment=KUBELET_NODE_NAME=${node}
ExecStartPre=/bin/sh -c 'echo KUBELET_NODE_IP=$$(hostname -i) >/run/kubelet-node-ip'
EnvironmentFile=-/run/kubelet-node-ip
ExecStart=/usr/local/bin/kubelet \\
  --address=\${KUBELET_NODE_IP} \\
  --config=/etc/kubernetes/kubelet.conf \\
  --bootstrap-kubeconfig=${BOOTSTRAP_KUBECONFIG} \\
  --kubeconfig=${KUBELET_KUBECONFIG} \\
  --hostname-override=\${KUBELET_NODE_NAME} $KUBELET_EXTRA_ARGS
Restart=always
RestartSec=10

[Install]
WantedBy=multi-user.target
`;
}

/**
 * Imports the images once, before the kubelet first starts. Each image is also tagged with its digest, because pods
 * refer to it by digest and there is no registry to resolve it. Only some labs have the images of the add-ons.
 */
export function imagesUnit(images: readonly string[]): string {
  return `[Unit]
Description=Import the container images of the control plane (first boot)
After=containerd.service
Requires=containerd.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/bash -ec 'for i in ${images.join(' ')}; do \\
  [ -e /var/lib/containerd/.imported-$i ] && continue; \\
  [ -e /opt/lab/images/$i.tar ] || continue; \\
  ctr -n k8s.io image import --local --discard-unpacked-layers /opt/lab/images/$i.tar; \\
  ctr -n k8s.io image tag --force $(cat /opt/lab/images/$i.names); \\
  touch /var/lib/containerd/.imported-$i; done'
`;
}
