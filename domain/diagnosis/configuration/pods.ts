import { hostOf, isIpAddress } from '../../cluster/etcd/addresses.ts';
import type {
  HostConfiguration,
  PodMisconfiguration,
  PodSettings,
} from '../../cluster/host/configuration.ts';
import { errorClassOf, isAboutConnection } from '../../cluster/host/error-classes.ts';
import { controlPlanePorts } from '../../cluster/host/host.ts';
import type { Component, ContainerState, LoggedError } from '../../cluster/host/programs.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { isCrash, mainContainerOf, respondsLocally } from '../programs.ts';
import { configurationOf, namesFlag, unknownGateIn } from './units.ts';

/** Compares how a static pod fails with its manifest. A setting is blamed only if the failure points to it. */

interface Pod {
  master: MasterObservation;
  component: Component;
  configuration: HostConfiguration;
  file: string;
  settings: PodSettings;
  /** The error of the last crash. Empty if there was none. */
  error: string;
}

type Rule = (pod: Pod) => PodMisconfiguration | undefined;

export function misconfigurationOf(
  master: MasterObservation,
  component: Component,
): PodMisconfiguration | undefined {
  const configuration = configurationOf(master);
  if (!configuration) return undefined;
  const file = `${configuration.manifestDirectory}/${component}.yaml`;
  const manifests = configuration.manifests.filter((one) => one.component === component);
  const responds = respondsLocally(master, component);
  const invalid = responds === false ? manifestFault(master, configuration, file) : undefined;
  if (invalid) return invalid;
  if (manifests.length === 0) return responds === false ? { kind: 'manifest-missing', file } : undefined;
  const rules = responds
    ? [memoryLimit, probePort]
    : [image, memoryLimit, portInUse, paths, featureGate, flags, encryption, etcdClient, otherSettings];
  const error = crashErrorOf(master, component);
  const [found] = manifests.flatMap(({ path, settings }) =>
    settings
      ? rules.flatMap((rule) => rule({ master, component, configuration, file: path, settings, error }) ?? [])
      : [],
  );
  const copies = manifests.map(({ path }) => path).filter((path) => path !== file);
  const isDuplicated = copies.length > 0 && copies.length < manifests.length;
  return found && isDuplicated ? { kind: 'manifest-duplicated', file, copies } : found;
}

function crashErrorOf(master: MasterObservation, component: Component): string {
  const exit = mainContainerOf(master, component)?.lastExit;
  if (!exit) return valueOf(master.programs)?.fatalErrors?.[component] ?? '';
  // After SIGKILL, the last error in the log is not the reason for the exit.
  return isCrash(exit) && exit.code !== 137 ? (exit.error ?? '') : '';
}

function errorsOn({ programs }: MasterObservation): LoggedError[] {
  return valueOf(programs)?.errors ?? [];
}

/** The kubelet also rejects valid YAML that is not a valid pod. */
function manifestFault(
  master: MasterObservation,
  { manifests }: HostConfiguration,
  file: string,
): PodMisconfiguration | undefined {
  const manifest = manifests.find(({ path }) => path === file);
  if (!manifest) return undefined;
  const isRejected = errorsOn(master).some(
    (error) => error.ongoing && errorClassOf(error) === 'manifest' && error.message.includes(`"${file}"`),
  );
  const error = manifest.error ?? (isRejected ? 'is not a valid pod' : undefined);
  return error === undefined ? undefined : { kind: 'manifest-invalid', file, error };
}

const image: Rule = ({ master, component, file, settings }) => {
  const isFailing = errorsOn(master).some(
    (error) => errorClassOf(error) === 'image' && error.message.includes(`"${settings.image}"`),
  );
  return isFailing && !mainContainerOf(master, component)?.running
    ? { kind: 'image-unavailable', file, image: settings.image }
    : undefined;
};

/**
 * Changing the limit creates a new pod, whose restart count starts at zero, so the count refers to the current limit.
 */
const memoryLimit: Rule = ({ master, component, file, settings: { memoryLimit: limit } }) => {
  const main = mainContainerOf(master, component);
  if (!limit || (main?.running && main.restarts < 2)) return undefined;
  const isSandboxKilled = errorsOn(master).some(
    ({ message, ongoing }) =>
      ongoing && message.includes('OOM-killed') && message.includes(`/${component}-${master.name}`),
  );
  return isSandboxKilled || (main && wasKilledBy(limit, main))
    ? { kind: 'memory-limit', file, limit }
    : undefined;
};

/** containerd can miss the OOM event of a container that is killed as it starts, so a very low limit counts too. */
function wasKilledBy(limit: string, { lastExit, restarts }: ContainerState): boolean {
  if (lastExit?.reason === 'OOMKilled') return true;
  return lastExit?.code === 137 && restarts > 0 && Number(/^(\d+)Mi?$/.exec(limit)?.[1]) < 200;
}

const probePort: Rule = ({ configuration: { listeners = [] }, component, file, settings }) => {
  if (!listeners.some(({ process }) => component.startsWith(process))) return undefined;
  const closed = settings.probes.find(({ port }) => !listeners.some((one) => one.port === port));
  return closed && { kind: 'probe-port', file, ...closed };
};

const portInUse: Rule = ({ configuration: { listeners }, file, error }) => {
  const [, port] = /:(\d+): bind: address already in use/.exec(error) ?? [];
  const listener = listeners?.find((one) => one.port === Number(port));
  return listener && { kind: 'port-in-use', file, ...listener };
};

const paths: Rule = ({ file, settings, error }) => {
  const named = pathNamedIn(error, settings);
  if (!named || !error.includes('no such file')) return undefined;
  const { flag, path, hostPath, exists, isMounted } = named;
  if (exists === false) return { kind: 'path-missing', file, flag, path, ...(hostPath && { hostPath }) };
  return isMounted ? undefined : { kind: 'path-not-mounted', file, flag, path };
};

function pathNamedIn(error: string, settings: PodSettings): PodSettings['paths'][number] | undefined {
  const words = error.split(/[\s:,"']+/);
  return settings.paths.find(({ flag, path }) => words.includes(path) && !flag.endsWith('-dir'));
}

const featureGate: Rule = ({ file, error }) => {
  const gate = unknownGateIn(error);
  return gate === undefined ? undefined : { kind: 'gate-unknown', file, gate };
};

/**
 * Without its encryption key, the API server runs but never becomes ready. A KMS plugin that is down causes different
 * errors, which do not match.
 */
const encryption: Rule = ({ master, component, file }) => {
  const lacksKey = errorsOn(master).some(
    ({ program, message, ongoing }) =>
      program === component &&
      ongoing &&
      /tried to read encrypted data|no matching (prefix found|key was found)/.test(message),
  );
  return lacksKey && component === 'kube-apiserver' ? { kind: 'encryption-key-missing', file } : undefined;
};

/** Some errors name a flag without its dashes, or only by the file that it points to. */
const flags: Rule = ({ file, settings, error }) => {
  const words = error.split(/[^\w-]+/);
  const isNamed = (flag: string) =>
    namesFlag(error, flag) || (flag.includes('-', 2) && words.includes(flag.slice(2)));
  if (aboutEtcdData.test(error)) return undefined;
  const flag = settings.flags.find(isNamed);
  if (flag) return { kind: 'flag-rejected', file, flag };
  const named = pathNamedIn(error, settings);
  return named && { kind: 'flag-rejected', file, flag: named.flag, path: named.hostPath ?? named.path };
};

/** These errors of etcd name a flag, but are about its data or its membership. */
const aboutEtcdData = /data-dir|wal-dir|member/;

/** Finds why the API server cannot use a healthy etcd. The API server reports only a timeout for every such fault. */
const etcdClient: Rule = (pod) => {
  const { master, component, file, settings } = pod;
  const etcd = valueOf(master.etcd);
  if (component !== 'kube-apiserver' || !etcd?.healthy || etcd.isExternal) return undefined;
  const logged = [
    pod.error,
    ...errorsOn(master).flatMap(({ program, message }) => (program === component ? message : [])),
  ].join('\n');
  const blame = (kind: 'etcd-not-trusted' | 'etcd-certificate-rejected', flag: string) => {
    const path = settings.paths.find((one) => one.flag === flag)?.path;
    return path === undefined ? undefined : { kind, file, flag, path };
  };
  if (/handshake failed: .*unknown authority/.test(logged)) return blame('etcd-not-trusted', '--etcd-cafile');
  if (!isAboutConnection(logged) && !logged.includes('tls:')) return undefined;
  // etcd may be rejecting a different client, so the API server must also have logged a TLS error or a timeout.
  const isRejected =
    /remote error: tls|deadline exceeded/.test(logged) &&
    errorsOn(master).some((error) => errorClassOf(error) === 'rejectedClient');
  return (
    etcdEndpoint(pod) ?? (isRejected ? blame('etcd-certificate-rejected', '--etcd-certfile') : undefined)
  );
};

const etcdEndpoint: Rule = ({
  master,
  configuration: { addresses },
  file,
  settings: { etcdServers: servers },
}) => {
  const ports = valueOf(master.host)?.ports ?? controlPlanePorts;
  const port = Number(Object.entries(ports).find(([, role]) => role === 'etcd client')?.[0]);
  // A host name may resolve to this master.
  const mayBeLocal = (host: string) =>
    !isIpAddress(host) || ['127.0.0.1', '::1', ...(addresses ?? [host])].includes(host);
  const isLocal = (url: string) =>
    url.startsWith('https:') && url.replace(/\/$/, '').endsWith(`:${port}`) && mayBeLocal(hostOf(url));
  return servers.length === 0 || servers.some(isLocal)
    ? undefined
    : { kind: 'etcd-endpoint', file, servers, port };
};

const aboutSettings =
  /\bflags?\b|admission plugin|feature gate|executable file not found|tls: (?:private key|failed to (?:find|parse))/;

const otherSettings: Rule = ({ file, error }) =>
  aboutSettings.test(error) ? { kind: 'settings-rejected', file } : undefined;
