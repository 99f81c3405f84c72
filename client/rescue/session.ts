import { PassThrough } from 'node:stream';
import { failure } from '../../activities/common/failure.ts';
import { type ClusterConnection, masterOf, type Session } from '../../activities/connections/cluster.ts';
import {
  createScriptTransport,
  type SendScript,
} from '../../activities/connections/node/script-transport.ts';
import { defaultEtcdPolicy, defaultPolicy } from '../../domain/run/policy/policy.ts';
import { adminKubeconfigOn, type Credential, hostOf, targetThrough } from './discovery/credential.ts';
import { describeLoginFailure, type Discovery } from './discovery/discover.ts';
import { bestCredential, inspectMachine, type Machine } from './discovery/machine.ts';
import { reachNewMachine } from './discovery/new-machine.ts';
import { reachNode } from './discovery/reach-node.ts';
import { reasonOf, type Unreachable } from './discovery/unreachable.ts';
import type { Login } from './ssh/login.ts';
import { labelOf } from './ssh/routes.ts';

export interface RescueSession extends Session {
  credential(): Promise<{ login: Login; credential: Credential }>;
  /** The nodes that were reachable for their most recent script. */
  responding(): string[];
  /** Runs before each script of an approved plan, and throws to prevent it. */
  beforeChange?: () => Promise<void>;
  /** Stores the list of masters, after a run has changed it. */
  saveMasters?: (newMaster: string) => Promise<void>;
}

export type DiscoveredCluster = ClusterConnection & { session: RescueSession };

type NamedNode = { name: string; address: string };

/**
 * How long a master counts as unreachable after discovery, so that the diagnosis does not wait for the same
 * timeout again.
 */
const UNREACHABLE_MS = 5000;

/**
 * How long after discovery an outdated credential is used without reading it again. The first change ends
 * this period.
 */
const CREDENTIAL_MS = 20_000;

/** The inventory entry of a discovered cluster. It has no approval mode, so nothing can be changed yet. */
export function clusterFrom(discovery: Discovery, name: string): DiscoveredCluster & Disposable {
  const closed = new AbortController();
  const { first, masters, managedBy } = discovery;
  return {
    name,
    platformName: first.platformName,
    masters,
    api: { kubeconfig: '' },
    ssh: { user: '' },
    policy: { ...defaultPolicy, ...(managedBy && { managedBy }) },
    etcd: { ...defaultEtcdPolicy, ...(managedBy && { managedBy }) },
    session: createSession(discovery, closed.signal),
    [Symbol.dispose]: () => closed.abort(),
  };
}

/** OpenShift has the name in its API's host name, and kubeadm in the kubeconfig. */
export function clusterNameOf({ reached, masters }: Discovery): string {
  const { server, clusterName = '' } = bestCredential(reached)?.credential ?? {};
  const [, written = clusterName] = /^api-int\.([^.]+)\./.exec(server ? hostOf(server) : '') ?? [];
  const name = /^[a-z0-9]([-a-z0-9.]{0,50}[a-z0-9])?$/i.test(written) ? written.toLowerCase() : 'kubernetes';
  // A plan whose target has the cluster's name applies to every master.
  return Object.hasOwn(masters, name) ? `${name}-cluster` : name;
}

/**
 * Returns false if the credential has expired, or if its server address is an etcd peer address that no
 * machine has anymore.
 */
function isCurrent({ expiresAt, server }: Credential, machines: Machine[]): boolean {
  const isIn = (list: 'possiblePeers' | 'addresses') =>
    machines.some((one) => one[list].includes(hostOf(server)));
  return expiresAt > Date.now() && (isIn('addresses') || !isIn('possiblePeers'));
}

function createSession(
  { first, reached, masters, unreachable, sudo }: Discovery,
  signal: AbortSignal,
): RescueSession {
  const machines = new Map(reached.map((machine) => [machine.name, machine]));
  const lost = new Set<string>();
  let rereadAt = performance.now() + CREDENTIAL_MS;
  const attempts = new Map<string, { until: number; result: Promise<Machine | Unreachable> }>();
  for (const [name, error] of unreachable)
    attempts.set(name, { until: performance.now() + UNREACHABLE_MS, result: Promise.resolve(error) });
  const responding = () => [...machines.values()].filter(({ name }) => !lost.has(name));

  /** Connects without a terminal, because an activity cannot prompt the user. */
  const connect = (node: NamedNode, needsReason = false): Promise<Machine | Unreachable> =>
    reachNode(first, node, { signal, sudo, needsReason }).catch((error: unknown) => ({
      why: describeLoginFailure(error),
      reason: reasonOf(error),
    }));

  /** Connects to a node that discovery did not reach: a worker node, or a master that has come back. */
  async function reach(node: NamedNode, needsReason = false): Promise<Machine | Unreachable> {
    const result = await sharedAttempt(node);
    const isUnclear = 'reason' in result && result.reason === 'ConnectionUnclear';
    return isUnclear && needsReason ? connect(node, true) : result;
  }

  function sharedAttempt(node: NamedNode): Promise<Machine | Unreachable> {
    const last = attempts.get(node.name);
    if (last && performance.now() < last.until) return last.result;
    const attempt = { until: Infinity, result: connect(node) };
    attempts.set(node.name, attempt);
    return attempt.result.finally(() => (attempt.until = performance.now()));
  }

  const newMachines = new Map<string, Machine>();
  async function reachNew(destination: string): Promise<Machine> {
    const machine =
      newMachines.get(destination) ?? (await reachNewMachine(first, destination, { signal, sudo }));
    newMachines.set(destination, machine);
    return machine;
  }

  const sendIn =
    (cluster: ClusterConnection): SendScript =>
    async ({ node, approved }, parts, limits) => {
      const script = Buffer.concat(parts);
      if (approved) {
        await session.beforeChange?.();
        rereadAt = 0;
      }
      const { sshHost } = cluster.masters[node] ?? {};
      // Keep the new machine out of `machines` until it has replaced the old master, so that the two are not
      // confused.
      if (sshHost !== undefined) return (await reachNew(sshHost)).login.send(script, limits);
      const machine = machines.get(node) ?? (await reach(masterOf(cluster, node), limits.needsReason));
      if ('reason' in machine) return { code: 255, stdout: '', stderr: machine.why, reason: machine.reason };
      machines.set(node, machine);
      const result = await machine.login.send(script, limits);
      if (result.code === 255) lost.add(node);
      else lost.delete(node);
      return result;
    };
  // Use the same label as discovery, which has already parsed the manifests under that name.
  const labelOfNode = (node: string) => labelOf(machines.get(node)?.login.route ?? { host: node });

  const session: RescueSession = {
    transportTo: (cluster) => ({
      ...createScriptTransport(cluster, 'ssh', sendIn(cluster), labelOfNode),
      dial: (node, port) =>
        machines.get(node)?.login.dial('127.0.0.1', port) ??
        new PassThrough().destroy(new Error(`${node} is unreachable via ssh`)),
    }),
    async credential() {
      const known = bestCredential(responding());
      if (known && (isCurrent(known.credential, reached) || performance.now() < rereadAt)) return known;
      // The repair may have renewed it, or changed its address.
      await Promise.allSettled(
        responding().map(async (machine) => {
          machine.credential = (await inspectMachine(machine.login, signal, first.platformName)).credential;
        }),
      );
      const best = bestCredential(responding()) ?? bestCredential(reached);
      if (best) return best;
      throw failure('ApiUnreachable', `no master has a usable ${adminKubeconfigOn(first)}`);
    },
    async apiTarget() {
      const { login, credential } = await session.credential();
      return targetThrough(login, credential);
    },
    async replaceMaster(old, name) {
      const { sshHost } = masters[name] ?? {};
      if (old !== name) machines.delete(old);
      if (sshHost !== undefined) machines.set(name, { ...(await reachNew(sshHost)), name });
      lost.delete(name);
      await session.saveMasters?.(name);
    },
    responding: () => responding().map(({ name }) => name),
  };
  return session;
}
