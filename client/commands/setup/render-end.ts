import { labeled, type Style, wrapKeepingCode } from '../../render/text.ts';
import { reuseAdvice } from '../../setup/earlier-backups.ts';
import type { SetupPlan } from '../../setup/plan-setup.ts';
import type { Step } from '../../setup/step.ts';
import { offeredInterval, setupCommand, type SetupOptions } from './options.ts';
import { summary, userNote } from './render.ts';

interface Ending {
  cluster: string;
  steps: Step[];
  /** The problems that keep the setup from being complete. */
  open: string[];
  options: SetupOptions;
}

export function renderEnd(
  { approvals, assumedUser, newKey, backupEveryMs, mayHaveBackups }: SetupPlan,
  { cluster, steps, open, options }: Ending,
  style: Style,
): string {
  const setup = setupCommand(cluster, options);
  const keyNote =
    newKey === undefined
      ? []
      : [
          `Move ${newKey} off this machine, for example into a password manager. No backup can be restored without it, and the worker does not need it.`,
        ];
  if (open.length > 0) {
    const first = style.yellow(`Setup of ${cluster} is incomplete.`);
    return [
      first,
      ...[...open, ...keyNote].map(renderProblem),
      labeled('Next', 'Fix the reported problems, then run:', style, [setup]),
    ].join('\n');
  }
  const reuseNote = mayHaveBackups ? ` ${reuseAdvice}` : '';
  const next = [...keyNote];
  if (assumedUser !== undefined) next.push(userNote(setup, assumedUser));
  if (approvals === 'none') next.push(chooseApprovals);
  next.push(
    'Start or restart `cpr worker`: it reads the inventory only at startup.',
    `Run \`cpr doctor ${cluster}\` to check that everything is ready.`,
    backupEveryMs === undefined
      ? `Run \`${setup} --backup-every ${offeredInterval}\` to schedule etcd backups.${reuseNote}`
      : `Run \`cpr snapshots create ${cluster}\` to take a backup now.`,
  );
  return [
    style.green(`${cluster} is set up: ${summary(steps)}.`),
    '',
    'Next:',
    ...next.map((sentence, index) => wrapKeepingCode(sentence, '     ', undefined, `  ${index + 1}. `)),
  ].join('\n');
}

const chooseApprovals =
  "Choose an approval mode (see `cpr explain security`) and set `approvals` in the cluster's inventory entry. Until then, cpr can diagnose and plan, but makes no changes.";

export function renderProblem(sentence: string): string {
  return wrapKeepingCode(sentence, '    ', undefined, '  - ');
}
