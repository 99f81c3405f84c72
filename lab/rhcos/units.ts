import { BOOTSTRAP_KUBECONFIG, KUBELET_KUBECONFIG, MANIFESTS } from '../cluster/node-files/paths.ts';

/** A unit as in an Ignition config. */
export interface IgnitionUnit {
  name: string;
  enabled?: boolean;
  contents?: string;
  dropins?: { name: string; contents: string }[];
}

const KUBELET = `[Unit]
Description=Kubernetes Kubelet
Requires=crio.service kubelet-dependencies.target
After=kubelet-dependencies.target

[Service]
Type=notify
ExecStartPre=/bin/mkdir --parents ${MANIFESTS}
Environment="KUBELET_NODE_IP=0.0.0.0"
EnvironmentFile=/etc/os-release
EnvironmentFile=-/etc/kubernetes/kubelet-workaround
EnvironmentFile=-/etc/kubernetes/kubelet-env
EnvironmentFile=/etc/node-sizing.env
ExecStart=/usr/local/bin/kubenswrapper \\
    /usr/bin/kubelet \\
      --config=/etc/kubernetes/kubelet.conf \\
      --bootstrap-kubeconfig=${BOOTSTRAP_KUBECONFIG} \\
      --kubeconfig=${KUBELET_KUBECONFIG} \\
      --container-runtime-endpoint=/var/run/crio/crio.sock \\
      --node-ip=\${KUBELET_NODE_IP} \\
      --address=\${KUBELET_NODE_IP} \\
      --hostname-override=\${KUBELET_NODE_NAME} \\
      --system-reserved=memory=\${SYSTEM_RESERVED_MEMORY} \\
      --v=\${KUBELET_LOG_LEVEL}
Restart=always
RestartSec=10

[Install]
WantedBy=multi-user.target
`;

const DEPENDENCIES = `[Unit]
Description=Dependencies necessary to run kubelet
Requires=basic.target network-online.target
Wants=crio-wipe.service
`;

/** A unit that runs once at boot, before the kubelet and CRI-O. */
function prerequisite(name: string, unit: string[], service: string[], install = 'RequiredBy'): IgnitionUnit {
  const lines = [
    ['[Unit]', ...unit, 'Before=kubelet-dependencies.target', ''],
    ['[Service]', 'Type=oneshot', ...service, ''],
    ['[Install]', `${install}=kubelet-dependencies.target`, ''],
  ];
  return { name, enabled: true, contents: lines.flat().join('\n') };
}

/** The names, the order and the kinds of dependency are those of the machine-config-operator's templates. */
export const UNITS: IgnitionUnit[] = [
  {
    name: 'kubelet.service',
    enabled: true,
    contents: KUBELET,
    dropins: [
      { name: '10-mco-default-env.conf', contents: '' },
      { name: '10-mco-default-madv.conf', contents: '[Service]\nEnvironment="GODEBUG=madvdontneed=1"\n' },
    ],
  },
  {
    name: 'crio.service',
    dropins: [
      {
        name: '05-mco-ordering.conf',
        contents: '[Unit]\nAfter=kubelet-dependencies.target\nRequires=kubelet-dependencies.target\n',
      },
    ],
  },
  { name: 'kubelet-dependencies.target', contents: DEPENDENCIES },
  prerequisite(
    'nodeip-configuration.service',
    ["Description=Chooses the node's address", 'Before=ovs-configuration.service'],
    [
      'SyslogIdentifier=nodeip-configuration',
      'EnvironmentFile=-/etc/default/nodeip-configuration',
      'ExecStart=/usr/libexec/lab/node-ip',
      'ExecStart=/bin/systemctl daemon-reload',
    ],
  ),
  prerequisite(
    'ovs-configuration.service',
    ["Description=Configures the node's network for OVN", 'Before=node-valid-hostname.service'],
    ['ExecStart=/usr/local/bin/configure-ovs.sh'],
  ),
  prerequisite(
    'node-valid-hostname.service',
    ['Description=Wait for a non-localhost hostname'],
    ['RemainAfterExit=yes', 'ExecStart=/usr/local/bin/mco-hostname --wait', 'TimeoutSec=300'],
    'WantedBy',
  ),
  prerequisite(
    'kubelet-auto-node-size.service',
    ['Description=Sets the resources that the kubelet reserves'],
    [
      'RemainAfterExit=yes',
      'EnvironmentFile=/etc/node-sizing-enabled.env',
      'ExecStart=/bin/bash /usr/local/sbin/dynamic-system-reserved-calc.sh ${SYSTEM_RESERVED_MEMORY}',
    ],
  ),
];
