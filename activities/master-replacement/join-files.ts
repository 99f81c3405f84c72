import { z } from 'zod';
import type { EtcdMember } from '../../domain/cluster/etcd/member.ts';
import { type MasterSettings, nodeIpFor } from '../../domain/cluster/host/new-machine.ts';
import { type Component, components } from '../../domain/cluster/host/programs.ts';
import type { JoinParameters } from '../../domain/runbooks/master-replacement/parameters.ts';
import { type Files, textOf } from '../cluster/new-machine/archive.ts';
import { kubeadmApiOf } from '../cluster/new-machine/inspect.ts';
import { kubeletFlagsIn, manifestPath, parseYamlFile } from '../cluster/new-machine/settings.ts';

export interface JoinInput {
  /** The files of the master whose settings are copied. */
  files: Files;
  settings: MasterSettings;
  members: Pick<EtcdMember, 'name' | 'peerUrls'>[];
  pins: Pick<JoinParameters, 'machine' | 'peerUrl' | 'ignoredChecks' | 'source'>;
  token: string;
}

const words = z.array(z.string()).optional();
const podSchema = z.object({
  spec: z.looseObject({
    containers: z.array(z.looseObject({ name: z.string(), command: words, args: words })),
  }),
});

/**
 * The flags that contain the master's own address, which is replaced. An address in any other flag, such as the token
 * issuer, must be the same on all masters.
 */
const ownAddressFlag =
  /^--((advertise|bind)-address|(listen|advertise|initial-advertise)-[a-z-]+-urls)=|^--etcd-servers=[^,]*$/;
/** Kubelet flags that are not copied, because kubeadm sets them or they describe the source machine. */
const ownKubeletFlags = new Set([
  'hostname-override',
  'provider-id',
  'node-labels',
  'register-with-taints',
  'container-runtime-endpoint',
  'pod-infra-container-image',
]);

/**
 * The files for `kubeadm join`, by path. kubeadm generates manifests from its ConfigMap, which lacks whatever was edited
 * or patched on the masters, such as encryption at rest. The patches therefore replace each pod's spec.
 */
export function joinFiles(input: JoinInput): Record<string, unknown> {
  const patches = components.map(
    (component) =>
      [
        `patches/${component}+json.json`,
        [{ op: 'replace', path: '/spec', value: specOf(component, input) }],
      ] as const,
  );
  return {
    'join.json': joinConfiguration(input),
    'discovery.json': discoveryKubeconfig(input),
    ...Object.fromEntries(patches),
  };
}

function specOf(component: Component, input: JoinInput): unknown {
  const {
    files,
    settings,
    members,
    pins: { machine, peerUrl },
  } = input;
  const { spec } = parseYamlFile(files, manifestPath(component), podSchema);
  const container = spec.containers.find(({ name }) => name === component) ?? spec.containers[0]!;
  const command = joinValues([...(container.command ?? []), ...(container.args ?? [])]).map((word) =>
    ownAddressFlag.test(word) ? withNewAddress(word, input) : word,
  );
  const cluster = [
    ...members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`)),
    `${machine.name}=${peerUrl}`,
  ];
  delete container.args;
  container.command =
    component === 'etcd'
      ? [
          ...command.filter((word) => !/^--(name|initial-cluster|initial-cluster-state)=/.test(word)),
          `--name=${machine.name}`,
          `--initial-cluster=${cluster.join(',')}`,
          '--initial-cluster-state=existing',
        ]
      : command;
  return JSON.parse(JSON.stringify(spec), (key, value: unknown) =>
    key === 'host' && value === settings.address ? machine.address : value,
  );
}

/** Turns `--flag value` into `--flag=value`. The components take no other arguments. */
function joinValues(command: string[]): string[] {
  const joined: string[] = [];
  for (const word of command)
    joined.push(
      /^--[^=]+$/.test(joined.at(-1) ?? '') && !word.startsWith('-') ? `${joined.pop()}=${word}` : word,
    );
  return joined;
}

function withNewAddress(text: string, { settings, pins: params }: JoinInput): string {
  const address = new RegExp(
    `(?<=^|[=/[])${settings.address.replaceAll('.', String.raw`\.`)}(?=$|\\]|:\\d+(,|$))`,
    'g',
  );
  return text.replaceAll(address, params.machine.address);
}

function joinConfiguration(input: JoinInput): object {
  const {
    files,
    settings,
    token,
    pins: { machine, ignoredChecks, source },
  } = input;
  const apiVersion = kubeadmApiOf(settings);
  const flags = [...kubeletFlagsIn(files)]
    .filter(([name]) => !ownKubeletFlags.has(name))
    .map(
      ([name, value]) =>
        [name, name === 'node-ip' ? nodeIpFor(value, machine) : withNewAddress(value, input)] as const,
    );
  return {
    apiVersion,
    kind: 'JoinConfiguration',
    caCertPath: `${settings.directories.certificates}/ca.crt`,
    discovery: { file: { kubeConfigPath: 'discovery.json' }, tlsBootstrapToken: token },
    controlPlane: { localAPIEndpoint: { advertiseAddress: machine.address, bindPort: settings.ports.api } },
    nodeRegistration: {
      name: machine.name,
      criSocket: settings.runtimeEndpoint,
      // kubeadm need not pull its default images. The images that the pods actually use were checked earlier.
      imagePullPolicy: 'Never',
      ignorePreflightErrors: [...ignoredChecks, 'DirAvailable--etc-kubernetes-manifests'],
      kubeletExtraArgs: apiVersion.endsWith('v1beta3')
        ? Object.fromEntries(flags)
        : flags.map(([name, value]) => ({ name, value })),
      ...(!source.isTainted && { taints: [] }),
    },
    patches: { directory: 'patches' },
  };
}

/** Unlike discovery by token, this works without anonymous access, and does not wait for a signature. */
function discoveryKubeconfig({ files, settings, token }: JoinInput): object {
  const ca = Buffer.from(textOf(files, `${settings.directories.certificates}/ca.crt`)).toString('base64');
  const name = 'kubernetes';
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [
      { name, cluster: { server: `https://${settings.endpoint}`, 'certificate-authority-data': ca } },
    ],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  };
}
