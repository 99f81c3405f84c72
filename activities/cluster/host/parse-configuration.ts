import { isIP } from 'node:net';
import { posix } from 'node:path';
import { canonicalHost, hostsOf } from '../../../domain/cluster/etcd/addresses.ts';
import type {
  HostConfiguration,
  ManifestFile,
  PodSettings,
  UnitSettings,
} from '../../../domain/cluster/host/configuration.ts';
import { type Component, isComponent } from '../../../domain/cluster/host/programs.ts';
import { messageOf } from '../../../domain/text.ts';
import { redact } from '../../common/redact.ts';
import { linesOf, numbered, requireValue, type Values } from '../../connections/node/script-values.ts';
import { parseLimitsAndProbes, parsePodName, parseStaticPod } from '../platform/static-pod.ts';
import { hostPathOf } from './changes/manifest-settings.ts';

/** How many paths `configuration::report_kubelet` checks. */
const STATE_PATHS = 3;

/** Parses the results of `lib/control-plane/host-configuration.sh`. Undefined if nothing was wrong, so it did not run. */
export function parseConfiguration(values: Values): HostConfiguration | undefined {
  const {
    'config.manifestDirectory': directory,
    'config.addresses': addresses,
    'config.listeners': listeners,
    'config.swaps': swaps,
    'config.nodeName': nodeName,
  } = values;
  if (directory === undefined) return undefined;
  const missingState = linesOf(requireValue(values, 'config.missingState')).map((path) => redact(path));
  return {
    ...(addresses !== undefined && {
      addresses: parseAddresses(addresses),
      interfaces: parseInterfaces(addresses),
      ...parseIdleInterfaces(values['config.links'], addresses),
    }),
    ...(listeners !== undefined && { listeners: parseListeners(listeners) }),
    ...(swaps !== undefined && { swap: (swaps.match(/^\/\S+/gm) ?? []).map((path) => redact(path)) }),
    ...(nodeName && { nodeName: redact(nodeName) }),
    kubelet: parseKubelet(values),
    runtime: {
      ...parseUnitFile(values['config.runtimeUnit']),
      ...parseContainerd(values['config.containerd']),
    },
    missingState,
    hasState: missingState.length < STATE_PATHS,
    manifestDirectory: redact(directory),
    manifests: numbered(values, 'config.manifest').map((key) => parseManifest(values, key)),
    files: parseHashes(values['config.hashes']),
  };
}

function parseHashes(text = ''): Record<string, string> {
  const lines = [...text.matchAll(/^(\w+) {2}(\/.+)/gm)];
  return Object.fromEntries(lines.map(([, hash = '', path = '']) => [redact(path), hash]));
}

export function parseAddresses(text: string): string[] {
  return parseInterfaces(text).map(({ address }) => address);
}

/** In IPVS mode, kube-proxy adds an address for every Service. */
function parseInterfaces(text: string): NonNullable<HostConfiguration['interfaces']> {
  return [...text.matchAll(/^\d+: (?!kube-ipvs)(\S+) +inet6? ([\da-f.:]+)(?:\/(\d+))?/gm)]
    .map(([, name = '', address = '', length = '128']) => ({
      name: redact(name),
      address: canonicalHost(address),
      prefixLength: Number(length),
    }))
    .filter(({ address }) => isRoutable(address));
}

/** A port of a bond or a bridge, and the parent of a VLAN, never have an address. */
function parseIdleInterfaces(
  links: string | undefined,
  addresses: string,
): Pick<HostConfiguration, 'idleInterfaces'> {
  if (links === undefined) return {};
  const used = new Set(parseInterfaces(addresses).map(({ name }) => name));
  const idleInterfaces = [
    ...links.matchAll(/^\d+: ((?:en|eth|em|wl|ib|bond|team|vlan|br\d)[^@:]*)(?!.* master )/gm),
  ]
    .map(([, name = '']) => redact(name))
    .filter((name) => !used.has(name) && !links.includes(`@${name}:`));
  return { idleInterfaces };
}

function isRoutable(address: string): boolean {
  return isIP(address) !== 0 && !/^(127\.|0\.0\.0\.0$|::1?$|fe80:)/.test(address);
}

function parseListeners(text: string): NonNullable<HostConfiguration['listeners']> {
  return [...text.matchAll(/:(\d+) .*?users:\(\("([^"]+)",pid=(\d+)/g)].map(
    ([, port, process = '', pid]) => ({
      port: Number(port),
      process: redact(process),
      pid: Number(pid),
    }),
  );
}

function parseUnitFile(properties = ''): UnitSettings {
  const [, unitFile] =
    /^LoadState=(masked|not-found)$/m.exec(properties) ?? /^UnitFileState=([a-z-]+)$/m.exec(properties) ?? [];
  return unitFile === undefined ? {} : { unitFile };
}

function parseKubelet(values: Values): HostConfiguration['kubelet'] {
  const {
    'config.kubeletFlags': flags,
    'config.kubeletFile': file,
    'config.nodeIp': nodeIps,
    'config.kubeletSettings': settings = '',
  } = values;
  const setting = (name: string) => new RegExp(`^${name}: *["']?([\\w./-]+)`, 'm').exec(settings)?.[1];
  const cgroupDriver = values['config.cgroupDriverFlag'] || setting('cgroupDriver');
  const staticPodPath = setting('staticPodPath');
  return {
    ...parseUnitFile(values['config.kubeletUnit']),
    ...(nodeIps && { nodeIps: nodeIps.split(',').map(canonicalHost).filter(isRoutable) }),
    ...(file && { configFile: redact(file) }),
    ...(cgroupDriver && { cgroupDriver: redact(cgroupDriver) }),
    ...(staticPodPath && { staticPodPath: posix.resolve('/', staticPodPath) }),
    ...(flags !== undefined && { flags: parseKubeletFlags(flags) }),
  };
}

/** Each line has a flag and the file that sets it. */
function parseKubeletFlags(text: string): { flag: string; file: string }[] {
  return [...text.matchAll(/^(--[\w-]+) (.+)/gm)].map(([, flag = '', path = '']) => ({
    flag,
    file: redact(path),
  }));
}

function parseContainerd(settings: string | undefined): HostConfiguration['runtime'] {
  if (settings === undefined) return {};
  const drivers = new Set(
    [...settings.matchAll(/SystemdCgroup *= *(true|false)/g)].map(([, value]) => value),
  );
  // An imported file may set another driver.
  const isCertain = drivers.size === 1 || (drivers.size === 0 && !/imports *= *\[\s*["']/.test(settings));
  return {
    configFile: '/etc/containerd/config.toml',
    isCriDisabled: /disabled_plugins *= *\[[^\]]*["'.]cri["'.]/.test(settings),
    ...(isCertain && { cgroupDriver: drivers.has('true') ? 'systemd' : 'cgroupfs' }),
  };
}

function parseManifest(values: Values, key: string): ManifestFile {
  const path = redact(requireValue(values, key));
  const body = requireValue(values, `${key}.body`);
  let component: string;
  try {
    component = parsePodName(body);
  } catch (error) {
    return { path, error: redact(messageOf(error)) };
  }
  if (!isComponent(component)) return { path };
  try {
    return { path, component, settings: parseSettings(component, body, values[`${key}.absent`]) };
  } catch {
    // The kubelet accepts more than cpr understands, such as a component that a shell script starts.
    return { path, component };
  }
}

/** `absent`: the flags whose path does not exist on the host. Undefined if the script did not check. */
function parseSettings(component: Component, body: string, absent: string | undefined): PodSettings {
  const pod = parseStaticPod(component, body);
  const { image, flags, mounts } = pod;
  const urlsIn = (flag: string) => flags.get(flag)?.split(',') ?? [];
  const paths = [...flags].filter(
    ([flag, value]) => value.startsWith('/') && /(file|config|key|certificate|path|dir)$/.test(flag),
  );
  return {
    image: redact(image),
    flags: [...flags.keys()].map((flag) => `--${flag}`),
    paths: paths.map(([flag, path]) => ({
      flag: `--${flag}`,
      path: redact(path),
      hostPath: hostPathOf(pod, flag) === path ? undefined : redact(hostPathOf(pod, flag)!),
      isMounted: [...mounts.keys()].some((mount) => `${path}/`.startsWith(`${mount}/`)),
      exists: absent === undefined ? undefined : !linesOf(absent).includes(flag),
    })),
    bindAddresses: [
      ...new Set(hostsOf([...urlsIn('listen-peer-urls'), ...urlsIn('listen-client-urls')])),
    ].filter(isRoutable),
    etcdServers: urlsIn('etcd-servers').map((url) => redact(url)),
    ...parseLimitsAndProbes(component, body),
  };
}
