import { poll } from '../../lib/wait.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { failure, messageOf } from '../failure.ts';
import { reportWaiting } from '../heartbeat.ts';
import { readFaults } from './inspect.ts';

/** Returns `well`, or why this master must keep running. */
export async function checkOtherMasters(access: ClusterAccess, node: string): Promise<string> {
  const others = Object.keys(access.cluster.masters).filter((name) => name !== node);
  const faults = await Promise.all(
    others.map(async (name) => {
      try {
        return (await readFaults(access, name)).map((fault) => `waiting for ${name}, where ${fault}`);
      } catch (error) {
        access.signal.throwIfAborted();
        return [`waiting for ${name}, which could not be checked: ${messageOf(error)}`];
      }
    }),
  );
  return faults.flat()[0] ?? 'well';
}

/** Throws `NotYetHealthy` after a minute. */
export async function awaitOtherMasters(access: ClusterAccess, node: string): Promise<void> {
  const others = await poll(() => checkOtherMasters(access, node), {
    until: (result) => result === 'well',
    onWait: (reason) => reportWaiting([reason]),
    everyMs: 1000,
    timeoutMs: 60_000,
    signal: access.signal,
  });
  if (others !== 'well') throw failure('NotYetHealthy', `${node} was not changed: ${others}`);
}
