import type { ActivityResult, RunRef } from '../../domain/run/activities.ts';
import type { PriorFaults } from '../../domain/run/prior-faults.ts';
import { verifyKubeletServing, verifyOnNode } from '../../domain/runbooks/kubelet-restart/postconditions.ts';
import type { Stall } from '../../domain/runbooks/kubelet-restart/stall.ts';
import { concludeRun } from '../cluster/kubelet/back-up.ts';
import { observeNode, observeNodeHealth } from '../cluster/kubelet/observe-kubelet.ts';
import { startTimeIn } from '../cluster/kubelet/restart.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import { type Criteria, waitUntilVerified } from '../cluster/kubelet/verify-recovery.ts';
import { failure, messageOf } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import { type SoakTimes, waitUntilStable } from '../common/wait-until-stable.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';

export interface RestartInput extends RunRef, PriorFaults {
  /** The step's start time in milliseconds. A new value means that a user requested another restart. */
  attempt: number;
  /** From the latest observation of the node. */
  hang?: string | undefined;
}

/** The scripts check twice, kill the hung process and wait for the new one to start. */
const RESTART_MS = 85_000;
const HEALTH_MS = 10_000;

const POLL_MS = 1000;

/** Copies the kubelet's journal and /proc state to the run directory on the node. Never overwrites. */
export async function keepKubeletTraces(
  access: ClusterAccess,
  run: RunRef,
): Promise<ActivityResult & { directory: string }> {
  const { changed, values } = await runScript(access, run, 'keep-kubelet-traces.sh');
  const { directory = '' } = values;
  const saved = changed ? 'were saved' : 'are already saved';
  const sentence = `kubelet diagnostics on ${run.node} ${saved} in ${directory}`;
  return { changed, sentence, directory };
}

/** Restarts the container runtime, unless it is responding again. */
export async function restartRuntime(
  access: ClusterAccess,
  { attempt, hang = '', ...run }: RestartInput,
): Promise<ActivityResult> {
  const args = [String(attempt), await checkOtherMasters(access, run), hang];
  if (run.failedMasters ?? run.cannotReport)
    args.push((await isMemberServing(access, run.node)) ? 'keep-etcd' : 'start-etcd');
  reportWaiting([`for the container runtime on ${run.node} to respond`]);
  const { changed, values } = await runScript(access, run, 'restart-runtime.sh', args, {
    timeoutMs: RESTART_MS,
  });
  const what = `${values['unit'] ?? 'the container runtime'} on ${run.node}`;
  return {
    changed,
    sentence: changed ? `${what} was restarted and is responding` : `${what} is responding again`,
  };
}

/**
 * Starts a stopped kubelet, once per `attempt`. A hung kubelet first gets SIGQUIT, which dumps its stacks to the
 * journal and terminates it. Changes nothing if the kubelet is responding again, after a manual restart or together
 * with its runtime. Throws `PreconditionFailed` if it is masked or could not reach the API server.
 */
export async function restartStalledKubelet(
  access: ClusterAccess,
  { attempt, hang = '', ...run }: RestartInput,
): Promise<ActivityResult & { startedAt: string }> {
  const args = [String(attempt), await checkOtherMasters(access, run), hang];
  if (run.cannotReport) args.push('without-api');
  reportWaiting([`for the kubelet on ${run.node} to start`]);
  const { changed, values } = await runScript(access, run, 'restart-stalled-kubelet.sh', args, {
    timeoutMs: RESTART_MS,
  });
  const startedAt = startTimeIn(values, run.node, 'started');
  const stacks = values['stacks'] === 'yes' ? '; stack traces of the hung kubelet are in the journal' : '';
  const started = changed ? 'started' : 'already started';
  const sentence = `the kubelet on ${run.node} was ${started} at ${startedAt}${stacks}`;
  return { changed, sentence, startedAt };
}

/**
 * Returns `well`, or why this master must not be touched: all other masters must be healthy, except those that
 * the plan lists. Worker nodes are exempt. The script makes the decision, because only the node has a record of what an
 * earlier attempt started.
 */
async function checkOtherMasters(
  { cluster, transport, signal }: ClusterAccess,
  { node, failedMasters = [], cannotReport }: RunRef & PriorFaults,
): Promise<string> {
  if (!Object.hasOwn(cluster.masters, node)) return 'well';
  const others = Object.keys(cluster.masters).filter(
    (name) => name !== node && !failedMasters.includes(name),
  );
  const faults = await Promise.all(
    others.map(async (name) => {
      try {
        const { etcd, apiServer } = await observeNodeHealth(transport, name, {
          signal,
          timeoutMs: HEALTH_MS,
        });
        if (!etcd.healthy) return `the etcd member on ${name} is not healthy: ${etcd.detail}`;
        return apiServer.healthy || cannotReport
          ? []
          : `the API server on ${name} is not healthy: ${apiServer.detail}`;
      } catch (error) {
        signal.throwIfAborted();
        return `could not check the health of ${name}: ${messageOf(error)}`;
      }
    }),
  );
  return faults.flat()[0] ?? 'well';
}

async function isMemberServing({ transport, signal }: ClusterAccess, node: string): Promise<boolean> {
  return (await observeNodeHealth(transport, node, { signal, timeoutMs: 2 * HEALTH_MS })).etcd.healthy;
}

type VerifyInput = RunRef & PriorFaults & SoakTimes & { stall?: Stall };

function waitUntilResponding(
  { transport, signal }: ClusterAccess,
  { node, runId, stall, ...times }: VerifyInput,
) {
  const check = () =>
    observeNode(transport, node, { signal, runId }).then(
      ({ kubelet }) => verifyOnNode(kubelet, stall?.kubelet !== undefined),
      (error: unknown) => ({ proofs: [], missing: [messageOf(error)] }),
    );
  const options = { ...times, pollMs: POLL_MS, signal, goal: `for ${node} to respond` } as const;
  return waitUntilStable(check, (missing) => failure('NotYetHealthy', `${node}: ${missing}`), options);
}

/** Also marks the run as finished on the node, so that its directory is not mistaken for a killed run's leftovers. */
export async function proveKubeletServes(
  access: ClusterAccess,
  input: VerifyInput,
): Promise<ActivityResult & { proofs: string[] }> {
  const { node, etcdWasUnhealthy, cannotReport } = input;
  const isMaster = Object.hasOwn(access.cluster.masters, node);
  const criteria: Criteria = {
    verify: (observed, apiAheadMs) =>
      verifyKubeletServing(observed, { etcdWasUnhealthy, isMaster, apiAheadMs }),
    verifyOnNode: ({ kubelet }) => verifyOnNode(kubelet, true),
  };
  const { proofs, remainingFault }: { proofs: string[]; remainingFault?: string } = cannotReport
    ? await waitUntilResponding(access, input)
    : await waitUntilVerified(access, { ...input, pollMs: POLL_MS }, criteria);
  const { changed } = await concludeRun(access, { ...input, how: 'healed' });
  return {
    changed,
    sentence: (cannotReport ?? remainingFault) ? proofs.join('; ') : `the kubelet on ${node} is healthy`,
    proofs,
    ...(remainingFault && { remainingFault }),
  };
}
