import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Declare } from '../../declare-command.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { loadLab } from './lab-work.ts';
import { requireLab, requireNode } from './running-lab.ts';

export const declareSsh: Declare = (lab) => {
  lab
    .command('ssh')
    .summary('Log in to a lab node')
    .description(
      'Log in to a lab node as the core user (with passwordless sudo), or run a single command on the node. Exits with code 0 or 1.',
    )
    .argument('<node>', 'Lab node name')
    .argument('[command...]', 'Command to run on the node, after --')
    .examples(
      ['cpr lab ssh master-1', 'Open a shell on master-1'],
      ['cpr lab ssh master-1 -- sudo journalctl -u kubelet -n 50', 'Run a single command'],
    )
    .handle(async (_context, node: string, command: string[]) => {
      const running = await requireLab();
      requireNode(running, node);
      const { sshConfigPath } = await loadLab();
      return runSsh(sshConfigPath(running.settings), node, command);
    });
};

async function runSsh(config: string, node: string, command: readonly string[]): Promise<ExitCode> {
  const rest = command.length > 0 ? ['--', ...command] : [];
  const [code] = await once(spawn('ssh', ['-F', config, node, ...rest], { stdio: 'inherit' }), 'close');
  return code === 0 ? exitCodes.done : exitCodes.error;
}
