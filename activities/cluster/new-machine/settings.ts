import { isIP } from 'node:net';
import { posix } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { hostOf } from '../../../domain/cluster/etcd/addresses.ts';
import { isSecondAddress, type MasterSettings, minorOf } from '../../../domain/cluster/host/new-machine.ts';
import { type Component, components } from '../../../domain/cluster/host/programs.ts';
import { messageOf } from '../../common/failure.ts';
import { parseStaticPod, type StaticPod } from '../platform/static-pod.ts';
import { type Files, textOf } from './archive.ts';

const MANIFESTS = '/etc/kubernetes/manifests';
export const KUBELET_FLAGS = '/var/lib/kubelet/kubeadm-flags.env';

const kubeletSchema = z.object({
  cgroupDriver: z.string().default('cgroupfs'),
  failCgroupV1: z.boolean().optional(),
  failSwapOn: z.boolean().default(true),
  resolvConf: z.string().optional(),
  containerRuntimeEndpoint: z.string().optional(),
});
const volumesSchema = z.object({
  spec: z.object({
    volumes: z.array(
      z.object({ hostPath: z.object({ path: z.string(), type: z.string().default('') }).optional() }),
    ),
  }),
});

export function manifestPath(component: Component): string {
  return `${MANIFESTS}/${component}.yaml`;
}

export function podIn(files: Files, component: Component): StaticPod {
  const text = textOf(files, manifestPath(component));
  try {
    return parseStaticPod(component, text);
  } catch (error) {
    throw new Error(`${manifestPath(component)} ${messageOf(error)}`, { cause: error });
  }
}

/** Never passes on the parser's error, which may quote a secret. */
export function parseYamlFile<T>(files: Files, path: string, schema: z.ZodType<T>): T {
  const text = textOf(files, path);
  try {
    return schema.parse(parse(text, { version: '1.1', logLevel: 'error' }));
  } catch {
    throw new Error(`${path} is not understood`);
  }
}

/** `copied`: the paths that the new machine will get. Throws if a setting is not certain. */
export function readSettings(files: Files, endpoint: string, copied: string[]): MasterSettings {
  const [etcd, api] = [podIn(files, 'etcd'), podIn(files, 'kube-apiserver')];
  const [, version] = /:(v1\.\d+\.\d+)/.exec(api.image) ?? [];
  if (version === undefined) throw new Error(`the image ${api.image} has no version in its tag`);
  const peerUrl = flagOf(etcd, 'initial-advertise-peer-urls');
  const address = hostOf(peerUrl);
  if (isIP(address) === 0 || address !== flagOf(api, 'advertise-address'))
    throw new Error('etcd and the API server do not advertise the same IP address');
  if (!/^[f0]/i.test(etcd.flags.get('force-new-cluster') ?? 'false'))
    throw new Error("etcd's manifest has --force-new-cluster");
  const data = flagOf(etcd, 'data-dir');
  const { resolvConf, ...kubelet } = kubeletSettings(files, { version, address });
  const generated = /^\/etc\/kubernetes\/(scheduler|controller-manager)\.conf$/;
  return {
    version,
    images: components.map((component) => podIn(files, component).image),
    address,
    ports: {
      api: Number(api.flags.get('secure-port') ?? 6443),
      client: portOf(flagOf(etcd, 'advertise-client-urls')),
      peer: portOf(peerUrl),
    },
    directories: {
      data: hostPathOf(etcd, data),
      wal: hostPathOf(etcd, etcd.flags.get('wal-dir') ?? posix.join(data, 'member/wal')),
      certificates: posix.dirname(hostPathOf(api, flagOf(api, 'kubelet-client-certificate'))),
    },
    endpoint,
    ...kubelet,
    requiredPaths: [...hostPaths(files, 'File', 'Socket'), ...(resolvConf ? [resolvConf] : [])].filter(
      (path) => !copied.includes(path) && !generated.test(path),
    ),
    otherManifests: [...files.keys()]
      .filter(
        (path) =>
          posix.dirname(path) === MANIFESTS &&
          !path.includes('/.') &&
          !components.map(manifestPath).includes(path),
      )
      .toSorted(),
  };
}

/** The host paths of these types that the components mount. */
export function hostPaths(files: Files, ...types: string[]): string[] {
  return components
    .flatMap((component) => parseYamlFile(files, manifestPath(component), volumesSchema).spec.volumes)
    .flatMap(({ hostPath }) =>
      hostPath && types.includes(hostPath.type) ? posix.resolve('/', hostPath.path) : [],
    );
}

/** The flags that kubeadm wrote for the kubelet. */
export function kubeletFlagsIn(files: Files): Map<string, string> {
  const flags = textOf(files, KUBELET_FLAGS).matchAll(/--([\w-]+)=([^\s"]*)/g);
  return new Map([...flags].map(([, name = '', value = '']) => [name, value]));
}

/** The certificates of the cluster's CA and etcd's. */
export function authoritiesOf(files: Files, { directories }: Pick<MasterSettings, 'directories'>): string {
  return ['ca.crt', 'etcd/ca.crt']
    .map((name) => textOf(files, `${directories.certificates}/${name}`))
    .join('\n');
}

function kubeletSettings(files: Files, { version, address }: Pick<MasterSettings, 'version' | 'address'>) {
  const flags = kubeletFlagsIn(files);
  const config = parseYamlFile(files, '/var/lib/kubelet/config.yaml', kubeletSchema);
  const runtimeEndpoint = flags.get('container-runtime-endpoint') ?? config.containerRuntimeEndpoint;
  const failFlag = flags.get('fail-cgroupv1');
  const failsOnV1 = failFlag ? failFlag === 'true' : (config.failCgroupV1 ?? minorOf(version) >= 35);
  const isDualStack = (flags.get('node-ip') ?? '').split(',').some((one) => isSecondAddress(one, address));
  return {
    ...(failsOnV1 && { needsCgroupV2: true as const }),
    ...(isDualStack && { needsSecondAddress: true as const }),
    cgroupDriver: flags.get('cgroup-driver') ?? config.cgroupDriver,
    allowsSwap: flags.get('fail-swap-on') === 'false' || !config.failSwapOn,
    resolvConf: config.resolvConf,
    ...(runtimeEndpoint && { runtimeEndpoint }),
  };
}

function flagOf({ flags, image }: StaticPod, name: string): string {
  const value = flags.get(name);
  if (!value) throw new Error(`the manifest of ${image} has no --${name}`);
  return value;
}

function portOf(urls: string): number {
  return Number(new URL(urls.split(',')[0] ?? '').port);
}

function hostPathOf({ mounts }: StaticPod, path: string): string {
  for (let mount = posix.resolve('/', path); mount !== '/'; mount = posix.dirname(mount)) {
    const host = mounts.get(mount);
    if (host !== undefined) return posix.join(host, posix.relative(mount, path));
  }
  throw new Error(`${path} is not on a hostPath volume`);
}
