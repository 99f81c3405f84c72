import {
  type BackupContents,
  nodeNameFor,
} from '../../../domain/runbooks/control-plane-rebuild/observation.ts';
import { logIn, type LoginContext } from '../ssh/login.ts';
import { parseDestination, type Route } from '../ssh/routes.ts';
import type { Discovery } from './discover.ts';
import { inspectMachine, type Machine } from './machine.ts';
import { mastersOf } from './masters.ts';

/**
 * Logs in to a machine that is not part of the cluster yet. The SSH settings default to those of the master
 * `known`.
 */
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
 * Connects to the replacement machine now, while the user can still confirm its host key. Also adds the old
 * master to the list if the number of masters is even. Once its member and Node are gone, that is the only
 * sign that a master is missing.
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

/** For a rebuild, the one machine is the whole cluster. The runbook checks that it is blank. */
export async function discoverForRebuild(
  route: Route,
  backup: BackupContents,
  context: LoginContext,
): Promise<Discovery> {
  const machine = await inspectMachine(await logIn(route, context), context.signal);
  const first = {
    ...machine,
    name: nodeNameFor(backup, machine.name, machine.addresses),
    apiPort: backup.settings.ports.api,
  };
  const masters = mastersOf(
    [first],
    backup.members.filter(({ name }) => name === first.name),
  );
  return { first, reached: [first], masters, unreachable: new Map(), sudo: context.sudo, warnings: [] };
}
