import { logIn, type LoginContext } from '../ssh/login.ts';
import { parseDestination } from '../ssh/routes.ts';
import type { Discovery } from './discover.ts';
import { inspectMachine, type Machine } from './machine.ts';

/** Logs in to a machine that is not part of the cluster yet, by default as on the master `known`. */
export async function reachNewMachine(
  known: Machine,
  destination: string,
  context: LoginContext,
): Promise<Machine> {
  const { identity, sshConfig, jump, port, user } = known.login.route;
  const route = parseDestination(destination, { identity, sshConfig, jump, port });
  const login = await logIn({ ...route, user: route.user ?? user }, context);
  return await inspectMachine(login, context.signal, known.platformName);
}

/**
 * Connects while the person can still confirm a host key. If the old master's member and Node are already gone, only an
 * even number of masters shows that one is missing.
 */
export async function addReplacement(
  { first, masters }: Discovery,
  old: string,
  destination: string,
  context: LoginContext,
): Promise<void> {
  const {
    role,
    addresses: [address],
  } = await reachNewMachine(first, destination, context);
  if (role === 'none' && address && Object.keys(masters).length % 2 === 0) masters[old] ??= { address };
}
