import { isFailure, messageOf } from '../../../activities/common/failure.ts';
import { createScriptTransport } from '../../../activities/connections/node/script-transport.ts';
import {
  count,
  linesOf,
  requireValue,
  type Values,
} from '../../../activities/connections/node/script-values.ts';
import { jsonFields } from '../../../domain/approvals/input.ts';
import { isHostName } from '../../../domain/cluster/master-entry.ts';
import { supportedPlatforms } from '../../../domain/platform/installation.ts';
import { type PlatformName, platformNames } from '../../../domain/platform/platform.ts';
import { authoritiesIn } from '../../../lib/pem.ts';
import { adaptToSpeed } from '../../../lib/time-limits.ts';
import { RescueError } from '../error.ts';
import type { Login } from '../ssh/login.ts';
import { labelOf } from '../ssh/routes.ts';
import { adminKubeconfigOn, type Credential, hostOf, parseCredential } from './credential.ts';

/** A node that the cluster refers to. Some sources have no names. */
export interface NodeAddress {
  name?: string | undefined;
  address: string;
}

/** The facts that were collected from a machine. */
export interface Machine {
  login: Login;
  name: string;
  /** Identifies the machine. A clone has a different ID. */
  id: string;
  role: 'master' | 'worker' | 'none';
  /** Meaningless if the role is `none`. */
  platformName: PlatformName;
  addresses: string[];
  apiPort: number;
  /** Hashes of the CA public keys, which identify the cluster. Empty if no kubeconfig is readable. */
  authorities: string[];
  /** The API server that the kubelet uses. */
  server: string | undefined;
  credential: Credential | undefined;
  /** Absent if etcd's database is missing or unreadable. */
  database?: { revision: number; members: NodeAddress[] };
  /** From etcd's manifest and connections. They may be outdated. */
  possiblePeers: string[];
  /** The hosts of an external etcd. With Kubespray, they are usually the masters. */
  externalEtcd: string[];
}

/**
 * Tries each platform, starting with `likely`. For the wrong platform, the script refuses to run or finds no
 * files.
 */
export async function inspectMachine(
  login: Login,
  signal: AbortSignal,
  likely: PlatformName = 'kubeadm',
): Promise<Machine> {
  const node = labelOf(login.route);
  let refusal = '';
  let blank: Machine | undefined;
  for (const platformName of new Set([likely, ...platformNames])) {
    const cluster = { name: '', platformName, masters: { [node]: { address: node } } };
    const { run } = createScriptTransport(
      cluster,
      'ssh',
      (_, parts, limits) => login.send(Buffer.concat(parts), limits),
      () => node,
    );
    try {
      const args = [adminKubeconfigOn(cluster)];
      const values = await run({ node, script: 'discover-master.sh', runId: 'discovery', args, signal });
      const machine = { login, platformName, ...parseMachine(values) };
      adaptToSpeed(node, Number(values['startsMs']));
      if (machine.role !== 'none') return machine;
      blank ??= machine;
    } catch (error) {
      signal.throwIfAborted();
      refusal = messageOf(error).replace(' discover-master:', '');
      if (!isFailure(error, 'WrongPlatform'))
        throw new RescueError('RescueFailed', `${refusal}.`, 'Correct that, or name another master.');
    }
  }
  if (blank) return blank;
  throw new RescueError(
    'RescueRefused',
    `${refusal}.`,
    `${supportedPlatforms} Use this platform's own recovery procedures.`,
  );
}

function parseMachine(values: Values): Omit<Machine, 'login' | 'platformName'> {
  const get = (key: string) => requireValue(values, key);
  const addresses = linesOf(get('addresses')).filter(isHostName);
  const stored = parseDatabase(get('database'));
  const name = registeredName(get('subject'), addresses, stored) ?? get('name');
  if (!isHostName(name)) throw new Error(`'${name}' is not a valid node name`);
  const bundles = `${get('admin')}\n${get('kubelet')}`.matchAll(
    /certificate-authority-data"?: *"?([\w+/=]+)/g,
  );
  const bundle = [...bundles].map(([, encoded = '']) => Buffer.from(encoded, 'base64').toString()).join('\n');
  const server = URL.parse(/server: *"?([^\s"]+)/.exec(get('kubelet'))?.[1] ?? '');
  const peers = linesOf(`${get('configuredPeers')}\n${get('connectedPeers')}`);
  const { role } = values;
  return {
    name,
    id: get('machine'),
    role: role === 'master' || role === 'worker' ? role : 'none',
    addresses,
    apiPort: count(get('apiPort'), 'apiPort'),
    authorities: authoritiesIn(bundle),
    server: server ? hostOf(server) : undefined,
    credential: parseCredential(get('admin')),
    ...stored,
    externalEtcd: get('externalEtcd')
      .split(',')
      .flatMap((url) => URL.parse(url) ?? [])
      .map(hostOf)
      .filter(isRemoteHost),
    possiblePeers: peers.map((host) => host.replace(/^\[(?:::ffff:)?(.*)\]$/, '$1')).filter(isRemoteHost),
  };
}

/**
 * Returns the node name if the kubelet's certificate and etcd agree on it. It takes precedence over the
 * hostname, because a different hostname is then a fault.
 */
function registeredName(
  subject: string,
  addresses: string[],
  { database }: Pick<Machine, 'database'>,
): string | undefined {
  const [, certified] = /system:node:([\w.-]+)/.exec(subject) ?? [];
  return database?.members.find(({ name, address }) => name === certified && addresses.includes(address))
    ?.name;
}

function isRemoteHost(host: string): boolean {
  return isHostName(host) && !/^(127\.|::1$|localhost$)/.test(host);
}

function parseDatabase(facts: string): Pick<Machine, 'database'> {
  const [, revision] = /^revision (\d+)$/m.exec(facts) ?? [];
  const members = [...facts.matchAll(/^listed \S+ (.*)$/gm)].flatMap(([, json = '']) => {
    const { name, peerURLs } = jsonFields(json) ?? {};
    const url = URL.parse(Array.isArray(peerURLs) ? String(peerURLs[0]) : '');
    if (!url || !isRemoteHost(hostOf(url))) return [];
    // A member has no name until it has started.
    return { name: typeof name === 'string' && isHostName(name) ? name : undefined, address: hostOf(url) };
  });
  return revision === undefined ? {} : { database: { revision: Number(revision), members } };
}

export function isNode({ name, addresses }: Pick<Machine, 'name' | 'addresses'>, node: NodeAddress): boolean {
  return name === node.name || addresses.includes(node.address);
}

export function sharesAuthority(
  one: Pick<Machine, 'authorities'>,
  other: Pick<Machine, 'authorities'>,
): boolean {
  return one.authorities.some((authority) => other.authorities.includes(authority));
}

/** The credential that expires last, because certificates may have been renewed on only some masters. */
export function bestCredential(machines: Machine[]): { login: Login; credential: Credential } | undefined {
  return machines
    .flatMap(({ login, credential }) => (credential ? { login, credential } : []))
    .toSorted((one, other) => other.credential.expiresAt - one.credential.expiresAt)[0];
}
