import { type Command, Option } from 'commander';
import { version } from '../worker/version.ts';
import { declareHelp, declareVersion } from './commands/about.ts';
import { declareApprove } from './commands/approve/approve.ts';
import { declareClean } from './commands/clean.ts';
import { declareCompletion } from './commands/completion/completion.ts';
import { declareAbort, declareReject, declareResolve, declareWithdraw } from './commands/decisions.ts';
import { declareDemo } from './commands/demo/demo.ts';
import { declareDev } from './commands/dev/dev.ts';
import { declareDiagnose } from './commands/diagnose/diagnose.ts';
import { declareDoctor } from './commands/doctor/doctor.ts';
import { declareExplain } from './commands/explain/explain.ts';
import { declareGather } from './commands/gather/gather.ts';
import { declareInstall } from './commands/install/install.ts';
import { declareLab } from './commands/lab/lab.ts';
import { declareNotify } from './commands/notify/notify.ts';
import { declarePause, declareResume } from './commands/pause.ts';
import { declarePractice } from './commands/practice/practice.ts';
import { declareRecover } from './commands/recover/recover.ts';
import { declareReport } from './commands/report.ts';
import { declareRescue } from './commands/rescue/rescue.ts';
import { declareRunbooks } from './commands/runbooks/runbooks.ts';
import { declareRuns } from './commands/runs/runs.ts';
import { declareSchedule } from './commands/schedule/schedule.ts';
import { declareServe } from './commands/serve/serve.ts';
import { declareSetup } from './commands/setup/setup.ts';
import { declareSnapshots } from './commands/snapshots/snapshots.ts';
import { declareStatus } from './commands/status/status.ts';
import { declareWatch } from './commands/watch/watch.ts';
import { declareWorker } from './commands/worker/worker.ts';
import { outputFormats } from './context.ts';
import { CprCommand, type Declare, type RunHandler } from './declare-command.ts';
import { closingHelp, introduction } from './help.ts';

const groups: [string, Declare[]][] = [
  ['Start here:', [declareRescue, declareSetup, declareDemo]],
  [
    'Diagnose and recover:',
    [
      declareStatus,
      declareDiagnose,
      declareRecover,
      declareWatch,
      declareReport,
      declareRuns,
      declareGather,
      declareClean,
    ],
  ],
  [
    'Approve and control a recovery:',
    [
      declareApprove,
      declareReject,
      declareWithdraw,
      declareResolve,
      declareAbort,
      declarePause,
      declareResume,
    ],
  ],
  [
    'Administer cpr:',
    [
      declareInstall,
      declareDoctor,
      declareSnapshots,
      declareSchedule,
      declareNotify,
      declareWorker,
      declareServe,
    ],
  ],
  ['Practice and develop:', [declarePractice, declareDev, declareLab]],
  ['Get help:', [declareExplain, declareRunbooks, declareHelp, declareVersion, declareCompletion]],
];

export function buildProgram(run: RunHandler): Command {
  const program = new CprCommand('cpr', run)
    .description(introduction)
    .option(
      '--config <file>',
      'Inventory file, which lists your clusters (default: CPR_CONFIG, or the first clusters.yaml that is found)',
    )
    .option('--profile <name>', 'Temporal profile, as in `temporal config` (default: TEMPORAL_PROFILE)')
    .option(
      '--address <host:port>',
      'Temporal frontend address (default: from the profile, or localhost:7233)',
    )
    .addOption(new Option('-o, --output <format>', 'Output format').choices(outputFormats).default('text'))
    .option('--no-color', 'Disable colors (same as NO_COLOR)')
    .version(version(), '-V, --version', 'Show the version')
    .configureHelp({ showGlobalOptions: true })
    .showSuggestionAfterError()
    .addHelpText('after', closingHelp);
  for (const [title, declarations] of groups) {
    program.commandsGroup(title);
    for (const declare of declarations) declare(program);
  }
  return program;
}
