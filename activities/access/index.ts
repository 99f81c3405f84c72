import pLimit from 'p-limit';
import { type Check, good, wrong } from '../../domain/check.ts';
import type { Policy } from '../../domain/run/policy/policy.ts';
import { scriptedRefusals } from '../../domain/run/scripted/decide.ts';
import { messageOf } from '../common/failure.ts';
import { heartbeating } from '../common/heartbeat.ts';
import { type ClusterConnection, clusterOf } from '../connections/cluster.ts';
import { destinationOf, type Notifier } from '../engine/notify/notifier.ts';
import type { Catalog } from '../scripted/catalog.ts';
import { checkApprovers } from './approvers.ts';
import { writeFault } from './write-fault.ts';

export interface AccessOptions {
  inventory: (cluster: string) => Pick<ClusterConnection, 'policy' | 'approvers'> | undefined;
  /** The inventory's notifiers, by name. */
  notifiers: Record<string, Notifier>;
  /** Where reports are stored, if configured. */
  reports: { directory: string } | undefined;
  catalog: Catalog;
  /** Checks masters, API and snapshot storage of a real or simulated cluster. */
  checkClusterAccess: (cluster: string, signal: AbortSignal) => Promise<Check[]>;
}

/** How many of the `otherClusters` a worker checks at once. With more, they could time out for lack of CPU. */
const CONCURRENCY = 16;
/**
 * How long a check may wait to start. If it started later, the check of an unreachable cluster might outlast the
 * activity.
 */
const MAX_WAIT_MS = 5000;

/** Approvers, keys and notifiers are real even for simulated clusters. */
export function createAccessActivities(options: AccessOptions) {
  const { inventory, notifiers, reports, catalog, checkClusterAccess } = options;
  const limit = pLimit(CONCURRENCY);

  async function check(name: string, signal: AbortSignal): Promise<Check[]> {
    const cluster = clusterOf(inventory, name);
    const checks = await Promise.all([
      checkClusterAccess(name, signal),
      checkApprovers(cluster, signal),
      checkNotifiers(cluster.policy, notifiers),
      reports ? checkReports(reports.directory) : [],
    ]);
    return [...checks.flat(), ...checkRunbooks(catalog)];
  }

  /** Omits a cluster whose check throws or cannot start in time. The client then asks about that one alone. */
  async function checkOthers(names: string[], signal: AbortSignal) {
    const tooLate = AbortSignal.timeout(MAX_WAIT_MS);
    const found = await limit.map(names, async (cluster) => {
      const checks = tooLate.aborted || signal.aborted ? [] : await check(cluster, signal).catch(() => []);
      return checks.map((each) => Object.assign({ cluster }, each));
    });
    return found.flat();
  }

  return {
    /**
     * Runs the checks that must run on this worker's host: connectivity to the masters and the API, RBAC permissions,
     * and the worker's own files. Changes nothing. Problems are returned as checks, not thrown.
     */
    checkAccess({
      cluster,
      otherClusters = [],
    }: {
      cluster: string;
      otherClusters?: string[];
    }): Promise<Check[]> {
      return heartbeating(async (signal) =>
        (await Promise.all([check(cluster, signal), checkOthers(otherClusters, signal)])).flat(),
      );
    },
  };
}

async function checkReports(directory: string): Promise<Check[]> {
  const fault = await writeFault(directory);
  if (fault === undefined) return [good('reports', `Reports: stored in ${directory}`)];
  const remedy = 'Make the directory writable for the user that runs the worker.';
  return [wrong('reports', `Reports: the worker cannot write to ${directory} (${fault})`, remedy)];
}

function checkRunbooks({ runbooks, errors }: Catalog): Check[] {
  const names = runbooks.map(({ name }) => name).join(', ');
  return [
    ...(names === '' ? [] : [good('runbooks', `Custom runbooks: ${names}`)]),
    ...errors.map((error) => wrong('runbooks', error, scriptedRefusals.RunbookUnavailable.nextStep)),
  ];
}

/** Checks that the cluster's notifiers are usable on this worker. Sends nothing. */
export async function checkNotifiers(
  { notify: names = [] }: Pick<Policy, 'notify'>,
  notifiers: Record<string, Notifier>,
): Promise<Check[]> {
  if (names.length === 0) return [];
  const faults = await Promise.all(names.map((name) => faultOf(name, notifiers[name])));
  const found = faults.filter((fault) => fault !== undefined);
  return found.length > 0 ? found : [good('notifiers', `Notifiers: ${names.join(', ')}`)];
}

async function faultOf(name: string, notifier: Notifier | undefined): Promise<Check | undefined> {
  try {
    if (!notifier) throw new Error('it is not defined in the inventory');
    await destinationOf(notifier);
    return undefined;
  } catch (error) {
    const remedy = 'Fix the file on the worker, then send a test message with `cpr notify <cluster> --test`.';
    return wrong(`notifier/${name}`, `${name} cannot be notified: ${messageOf(error)}`, remedy);
  }
}
