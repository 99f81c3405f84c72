import {
  machineArguments,
  type MasterSettings,
  minorOf,
  type NewMachine,
  portStates,
} from '../../../domain/cluster/host/new-machine.ts';
import { reportWaiting } from '../../common/heartbeat.ts';
import { redact } from '../../common/redact.ts';
import { count, hash, linesOf, requireValue, type Values } from '../../connections/node/script-values.ts';
import type { NodeAccess } from '../etcd/run-script.ts';

/** What to probe, as `host:port`, and the CA certificates that identify the cluster. */
export interface Probe {
  ports: string[];
  authorities: string;
}

/** Covers pulling the images. */
const INSPECT_MS = 400_000;

export function kubeadmApiOf({ version }: MasterSettings): string {
  return `kubeadm.k8s.io/${minorOf(version) < 31 ? 'v1beta3' : 'v1beta4'}`;
}

/** With `mayPull`, a blank machine pulls missing images, because nothing else shows that it can. */
export async function inspectNewMachine(
  { transport, signal }: NodeAccess,
  node: string,
  settings: MasterSettings,
  { ports, authorities, mayPull }: Probe & { mayPull: boolean },
): Promise<NewMachine> {
  const { directories, version, address, images, requiredPaths } = settings;
  const args = [
    node,
    ...machineArguments({ id: 'any', directories }),
    mayPull ? `v1.${minorOf(version)}.` : 'none',
    address,
    preflightConfiguration(settings),
    ...[images, requiredPaths, ports].map((list) => list.join('\n')),
  ];
  reportWaiting(['for the new machine to be checked, and to pull any missing images']);
  const values = await transport.run({
    node,
    script: 'inspect-machine.sh',
    runId: 'observe',
    args,
    input: authorities,
    timeoutMs: INSPECT_MS,
    signal,
  });
  return parseNewMachine(values, ports, version, Date.now());
}

export async function probePorts(
  { transport, signal }: NodeAccess,
  node: string,
  { ports, authorities }: Probe,
): Promise<NewMachine['ports']> {
  const args = [node, ...ports];
  return parsePorts(
    await transport.run({
      node,
      script: 'probe-ports.sh',
      runId: 'observe',
      args,
      input: authorities,
      signal,
    }),
    ports,
  );
}

/** The checks of `kubeadm init` are those of a join, but need no credential. The address only selects the IP family. */
function preflightConfiguration(settings: MasterSettings): string {
  const apiVersion = kubeadmApiOf(settings);
  // Recent versions test etcd's ports by listening on the advertised address, which this machine may not have.
  const anyAddress = { extraArgs: [{ name: 'advertise-address', value: '0.0.0.0' }] };
  const documents = [
    {
      apiVersion,
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: settings.address, bindPort: settings.ports.api },
      nodeRegistration: { criSocket: settings.runtimeEndpoint, imagePullPolicy: 'Never' },
    },
    {
      apiVersion,
      kind: 'ClusterConfiguration',
      kubernetesVersion: settings.version,
      apiServer: apiVersion.endsWith('v1beta3') ? undefined : anyAddress,
      etcd: { local: { dataDir: settings.directories.data } },
    },
  ];
  return documents.map((document) => JSON.stringify(document)).join('\n---\n');
}

function parseNewMachine(values: Values, ports: string[], version: string, nowMs: number): NewMachine {
  const get = (key: string) => redact(requireValue(values, key), 300);
  const list = (key: string) => linesOf(requireValue(values, key)).map((line) => redact(line, 400));
  const { runtimeError, runtime = '', systemdCgroup = '', preflight = '' } = values;
  // The kubelet asks the runtime for its driver from Kubernetes 1.31, and containerd answers from version 2.
  const isAsked = minorOf(version) >= 31 && !/containerd\s+RuntimeVersion:\s+v?1\./.test(runtime);
  const hasFixedDriver = !isAsked && systemdCgroup !== '';
  return {
    id: hash(requireValue(values, 'id'), 'id'),
    hostname: get('hostname'),
    addresses: list('addresses'),
    sourceAddress: get('source'),
    state: list('state'),
    missingPrograms: list('missingPrograms'),
    missingPaths: list('missingPaths'),
    ...(runtimeError === undefined
      ? { missingImages: list('missingImages') }
      : { missingImages: [], runtimeError: get('runtimeError') }),
    versions: { kubeadm: get('kubeadm'), kubelet: get('kubelet').replace('Kubernetes ', '') },
    ...(hasFixedDriver && { cgroupDriver: systemdCgroup === 'true' ? 'systemd' : 'cgroupfs' }),
    ...(values['cgroups'] === 'tmpfs' && { hasCgroupV1: true }),
    hasSwap: get('swap') !== '',
    freeBytes: count(get('free'), 'free'),
    clockAheadMs: count(get('now'), 'now') * 1000 - nowMs,
    preflight: linesOf(preflight).map((line) => {
      const [, check = 'preflight', message = line] = /\[ERROR ([^\]]+)\]: (.*)/.exec(line) ?? [];
      return { check, message: redact(message, 300) };
    }),
    ports: parsePorts(values, ports),
  };
}

function parsePorts(values: Values, ports: string[]): NewMachine['ports'] {
  const lines = linesOf(requireValue(values, 'ports'));
  return Object.fromEntries(
    ports.map((port) => {
      const state = portStates.find((one) => lines.includes(`${port} ${one}`));
      if (!state) throw new Error(`${port} was not probed`);
      return [port, state];
    }),
  );
}
