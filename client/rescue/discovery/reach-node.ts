import { classify } from '../../../activities/common/failure.ts';
import { sleep } from '../../../lib/wait.ts';
import { RescueError } from '../error.ts';
import { logIn, type LoginContext, needsPerson } from '../ssh/login.ts';
import { labelOf, type Route, routesToNode } from '../ssh/routes.ts';
import { inspectMachine, type Machine, type NodeAddress, sharesAuthority } from './machine.ts';
import { combineReasons, connectFrom, reasonOf } from './unreachable.ts';

/**
 * The delay before the next route is also tried. A connection to a private address does not fail until it
 * times out.
 */
const HEAD_START_MS = 700;

/**
 * Logs in to another node of `known`'s cluster, and verifies its identity, because private addresses and
 * names such as master-1 are not unique.
 */
export async function reachNode(known: Machine, node: NodeAddress, context: LoginContext): Promise<Machine> {
  const { signal, terminal, needsReason } = context;
  const routes = await routesToNode(known.login, node);
  let connected: Promise<unknown> | undefined;
  const attempt = async (route: Route, how: LoginContext) => {
    const inspection = inspectMachine(await logIn(route, how), how.signal, known.platformName).then(
      (machine) => {
        if (isExpected(machine, known, node)) return machine;
        const what = `The machine at ${labelOf(route)} (${machine.name}) is not a node of this cluster.`;
        throw new RescueError('RescueRefused', what, 'Name every master on the command line.');
      },
    );
    connected = inspection.catch(() => {});
    return inspection;
  };
  const found = new AbortController();
  // Do not send the sudo password yet. If this node has a different one, each route would count as a failed
  // attempt.
  const quietly = { sudo: {}, needsReason, signal: AbortSignal.any([signal, found.signal]) };
  const attempts = routes.map(async (route, index) => {
    await sleep(index * HEAD_START_MS, quietly.signal);
    await connected;
    return attempt(route, quietly);
  });
  const result = await Promise.any(attempts).catch(
    ({ errors }: AggregateError): Error[] => errors as Error[],
  );
  found.abort();
  signal.throwIfAborted();
  if (!Array.isArray(result)) return result;
  const canAsk = terminal !== undefined || context.sudo.password !== undefined;
  // Another route must not become a way around a changed host key.
  const hasChangedKey = result.some((error) => reasonOf(error) === 'HostKeyChanged');
  for (const route of routes.filter((_, index) => canAsk && !hasChangedKey && needsPerson(result[index]))) {
    try {
      return await attempt(route, context);
    } catch (error) {
      // Try the next route, which prompts again, only if this one led to the wrong machine.
      if (!isRefusal(error)) throw error;
      result.push(error);
    }
  }
  // A refusal or an authentication error is more informative than a timeout on another route.
  const error = result.find(isRefusal) ?? result.find(needsPerson) ?? result[0]!;
  const direct = result.filter((_, index) => !routes[index]?.options?.['ProxyCommand']);
  let reason = combineReasons({ all: [error, ...result], direct });
  if (reason === 'ConnectionUnclear' && needsReason)
    reason = await connectFrom(known.login, node.address, signal);
  throw classify(error, { reason });
}

function isRefusal(error: unknown): error is RescueError {
  return error instanceof RescueError && error.code === 'RescueRefused';
}

/** A master that was reset has no CA. It must then have both the name and the address. */
function isExpected(machine: Machine, known: Machine, { name, address }: NodeAddress): boolean {
  if (machine.name === known.name) return false;
  const [hasName, hasAddress] = [machine.name === name, machine.addresses.includes(address)];
  if (machine.authorities.length === 0) return hasName && hasAddress;
  // If the master's address has changed, its etcd data still has the old address, which confirms its
  // identity.
  const knowsCluster = machine.possiblePeers.includes(address);
  return sharesAuthority(machine, known) && (hasAddress || (hasName && knowsCluster));
}
