import type { ActResult, RunRef } from '../run/acts.ts';
import type { PriorFaults } from '../run/proof/kubelet.ts';

/**
 * What KubeletRestart changes, on masters and workers. Each act looks first, so that repeating it is safe. `attempt`: the time at which the step
 * began, in milliseconds; another one means that a person has asked for another restart.
 */
export interface KubeletRestartActs {
  /** Copies the kubelet's journal, and what /proc shows of its process, into the run's directory on the node. Never overwrites. */
  keepKubeletTraces(input: RunRef): Promise<ActResult & { directory: string }>;
  /** Restarts the container runtime. Changes nothing if it answers again. */
  restartRuntime(input: RunRef & { attempt: number }): Promise<ActResult>;
  /**
   * Starts a kubelet that is stopped. One that hangs first writes all its stacks to the journal (SIGQUIT), which ends it. Once for each
   * `attempt`. Changes nothing if it answers again: somebody has done the same by hand, or it came back with its runtime. Throws
   * `PreconditionFailed` if it is masked, or would not reach the API server.
   */
  restartStalledKubelet(input: RunRef & { attempt: number }): Promise<ActResult & { startedAt: string }>;
  /** Waits until the kubelet has answered, renewed its lease and been Ready for `soakMs`; notes on the node that the run is over. */
  proveKubeletServes(
    input: RunRef & PriorFaults & { soakMs: number; timeoutMs: number },
  ): Promise<ActResult & { proofs: string[] }>;
}
