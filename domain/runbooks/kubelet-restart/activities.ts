import type { ActivityResult, RunRef } from '../../run/activities.ts';
import type { PriorFaults } from '../../run/postconditions/kubelet.ts';

interface RestartInput extends RunRef {
  attempt: number;
  /** From the latest observation of the node. */
  hang?: string | undefined;
}

/**
 * KubeletRestart's activities, for masters and worker nodes. Each checks the current state first, so it is idempotent.
 * `attempt` is the step's start time in milliseconds; a new value means that a user requested another restart.
 */
export interface KubeletRestartActivities {
  /** Copies the kubelet's journal and /proc state to the run directory on the node. Never overwrites. */
  keepKubeletTraces(input: RunRef): Promise<ActivityResult & { directory: string }>;
  /** Restarts the container runtime, unless it is responding again. */
  restartRuntime(input: RestartInput): Promise<ActivityResult>;
  /**
   * Starts a stopped kubelet, once per `attempt`. A hung kubelet first gets SIGQUIT, which dumps its stacks to the
   * journal and terminates it. Changes nothing if the kubelet is responding again, after a manual restart or together
   * with its runtime. Throws `PreconditionFailed` if it is masked or could not reach the API server.
   */
  restartStalledKubelet(input: RestartInput): Promise<ActivityResult & { startedAt: string }>;
  /** Waits until the kubelet is responsive, renewing its Lease and Ready for `soakMs`, then records the outcome. */
  proveKubeletServes(
    input: RunRef & PriorFaults & { soakMs: number; timeoutMs: number },
  ): Promise<ActivityResult & { proofs: string[] }>;
}
