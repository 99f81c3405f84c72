import { recoveries } from '../../../domain/runbooks/index.ts';
import type { Context } from '../../context.ts';
import type { Gateway } from '../../gateway.ts';
import { chooseRecovery, DIAGNOSIS_MINUTES } from '../../runs/choose-recovery.ts';
import { showWaiting } from '../../terminal/show-waiting.ts';

/** The runbook for `cpr recover`: that of the open recovery, if any, or else the one that matches the findings. */
export async function chooseRunbook(
  context: Context,
  gateway: Gateway,
  cluster: string,
  { node, supersede }: { node?: string; supersede?: boolean },
): Promise<string> {
  const open = supersede ? undefined : await gateway.newestRun(cluster);
  const joined = open?.status === 'RUNNING' && recoveries.find(({ name }) => name === open.runbook);
  if (joined) return joined.name;
  const options = { timeoutMs: DIAGNOSIS_MINUTES * 60_000, signal: context.io.signal };
  return chooseRecovery(
    showWaiting(context, `Inspecting ${cluster}`, () => gateway.diagnose(cluster, options)),
    node,
  );
}
