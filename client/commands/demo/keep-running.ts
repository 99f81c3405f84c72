import { join } from 'node:path';
import { sleepUnlessAborted } from '../../../lib/wait.ts';
import { root } from '../../../worker/version.ts';
import type { Context } from '../../context.ts';
import type { DemoEnvironment } from './environment.ts';
import type { Narrator } from './narrator.ts';
import type { Scenario } from './scenario.ts';

export async function keepRunning(
  context: Context,
  narrator: Narrator,
  stage: DemoEnvironment,
  { fault }: Scenario,
): Promise<void> {
  const { cluster, inventory, temporal, approvalPage, lab } = stage;
  narrator.chapter('Running until you press Ctrl-C');
  narrator.say('To continue in another terminal:');
  const breakAgain = lab ? `cpr lab break ${fault}` : `cpr practice break ${cluster} ${fault}`;
  narrator.show(
    [
      `   export PATH=${join(root, 'bin')}:$PATH`,
      `   export TEMPORAL_ADDRESS=${temporal.address} CPR_WEB_UI=${temporal.uiUrl} CPR_CONFIG=${inventory}`,
      `   ${breakAgain}`,
      `   cpr diagnose ${cluster}`,
      '',
      `   Approval page    ${approvalPage}`,
      `   Temporal Web UI  ${temporal.uiUrl}`,
      ...(lab ? ['   If this process is killed, run `cpr lab down` to remove the lab.'] : []),
    ].join('\n'),
  );
  while (!context.io.signal.aborted) await sleepUnlessAborted(3_600_000, context.io.signal);
}
