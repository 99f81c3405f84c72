import type { z } from 'zod';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import { recoveries } from '../../../domain/runbooks/index.ts';
import type { Gateway, StartedRun } from '../../gateway.ts';
import { chooseRecovery } from '../../runs/choose-recovery.ts';
import type { recoveryRequestSchema } from './schemas.ts';

/** The client waits for the diagnosis, and most clients time out after 30 seconds. */
const DIAGNOSIS_TIMEOUT_MS = 20_000;

type RequestBody = z.output<typeof recoveryRequestSchema>;

/** Starts the recovery or joins the open one. Throws `AnotherRecoveryOpen` if a different recovery is open. */
export async function startRequestedRecovery(
  gateway: Gateway,
  cluster: string,
  requester: string,
  { runbook, node, reason }: RequestBody,
): Promise<StartedRun & { runbook: string }> {
  const request: RecoveryRequest = {
    cluster,
    requester,
    origin: 'trigger',
    ...(node === undefined ? {} : { node }),
    ...(reason === undefined ? {} : { reason }),
  };
  const chosen = runbook ?? (await chooseRunbook(gateway, cluster, node));
  return { ...(await gateway.startRecovery(request, chosen)), runbook: chosen };
}

/** Like `cpr recover`: the open recovery's runbook, or the diagnosed one. Any other open runbook causes a refusal. */
async function chooseRunbook(gateway: Gateway, cluster: string, node?: string): Promise<string> {
  const open = await gateway.newestRun(cluster);
  const [first] = recoveries;
  if (open?.status === 'RUNNING')
    return (recoveries.find(({ name }) => name === open.runbook) ?? first!).name;
  return chooseRecovery(gateway.diagnose(cluster, { timeoutMs: DIAGNOSIS_TIMEOUT_MS }), node);
}
