import type { PauseRequest } from '../../domain/approvals/pause.ts';
import { addPauseOptions, type PauseCommandOptions } from '../approvals/options.ts';
import { type PauseResult, setPaused } from '../approvals/set-paused.ts';
import type { Declare } from '../declare-command.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import type { Gateway } from '../gateway.ts';

export const declarePause: Declare = (parent) => {
  const command = parent
    .command('pause')
    .summary('Pause all recoveries of a cluster')
    .description(
      'Pause all recoveries of a cluster. A change that is in progress completes, then each run waits at its current step until `cpr resume`. Runs that start later also wait.\n\nThis command does not prompt and does not require a worker. You can still abort a paused recovery.',
    );
  addPauseOptions(command, 'Name to record for the pause')
    .examples(
      ["cpr pause prod-eu-1 --reason 'switch is being replaced'", 'Pause before the next change'],
      ["cpr pause --all --reason 'do not touch anything'", 'Pause recoveries of all clusters'],
    )
    .handle(async (context, cluster: string | undefined, options: PauseCommandOptions) => {
      const { pauseRequest } = await import('../approvals/pause-requests.ts');
      return setPaused(context, 'pause', cluster, options.all, async (gateway, each) =>
        pauseCluster(gateway, await pauseRequest(context, each, options)),
      );
    });
};

async function pauseCluster(gateway: Gateway, request: PauseRequest): Promise<PauseResult> {
  const { cluster } = request;
  const brake = await gateway.brake.pause(request);
  const row = (sentence: string, exitCode: ExitCode): PauseResult => ({ cluster, brake, sentence, exitCode });
  if (brake === 'on')
    return row(`no further changes until you run \`cpr resume ${cluster}\``, exitCodes.done);
  if (brake === 'unconfirmed') return row('runs wait until a worker confirms the pause', exitCodes.error);
  const reading = await gateway.brake.read(cluster);
  if (reading.state !== 'on') return row('but they have since been resumed; pause again', exitCodes.error);
  const { since, by, reason } = reading.brake;
  return row(`since ${since}, by ${by}: ${reason}`, exitCodes.done);
}
