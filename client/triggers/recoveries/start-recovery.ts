import type { z } from 'zod';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import { recoveries } from '../../../domain/runbooks.ts';
import type { Gateway, StartedRun } from '../../gateway.ts';
import { chooseRecovery } from '../../runs/choose-recovery.ts';
import type { recoveryWanted } from './forms.ts';

/** A client waits for this, and most wait for half a minute. */
const DIAGNOSIS_TIMEOUT_MS = 20_000;

type Wanted = z.output<typeof recoveryWanted>;

/** Starts the recovery, or joins the one that is open. Throws `AnotherRecoveryOpen` if that is another one. */
export async function startWanted(
  gateway: Gateway,
  cluster: string,
  requester: string,
  { runbook, node, reason }: Wanted,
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

/** As `cpr recover` does: the open one, or the one that fits what a look finds. While another runbook is open, any is refused. */
async function chooseRunbook(gateway: Gateway, cluster: string, node?: string): Promise<string> {
  const open = await gateway.newestRun(cluster);
  const [first] = recoveries;
  if (open?.status === 'RUNNING')
    return (recoveries.find(({ name }) => name === open.runbook) ?? first!).name;
  return chooseRecovery(gateway.diagnose(cluster, { timeoutMs: DIAGNOSIS_TIMEOUT_MS }), node);
}
