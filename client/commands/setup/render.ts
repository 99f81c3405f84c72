import { shortListOf } from '../../../domain/text.ts';
import { PAGE_WIDTH, plural, type Style, wrap, wrapKeepingCode } from '../../render/text.ts';
import type { SetupPlan } from '../../setup/plan-setup.ts';
import { needsChange, type Step } from '../../setup/step.ts';
import { setupCommand, type SetupOptions } from './options.ts';

const clusterApiNote =
  'Cluster API manages these masters, and cpr cannot pause it. Pause the Cluster in the management cluster before you approve a recovery.';

export function renderCluster(
  { server, platform, seen, masters, assumedUser, hostKeys, skippedWorkers }: SetupPlan,
  cluster: string,
  options: SetupOptions,
  style: Style,
): string {
  const width = Math.max(...Object.keys(masters).map((name) => name.length));
  const checks = seen.healthChecks.map(({ kind, name }) => `${kind} ${name}`);
  const lines = [
    wrap(`${cluster} runs ${platform.describeRelease(seen.release)} at ${server}`).replace(
      cluster,
      style.bold,
    ),
    ...Object.entries(masters).map(([name, address]) => `  ${name.padEnd(width)}  ${address}`),
  ];
  if (checks.length > 0) lines.push(wrap(`Paused during a recovery: ${checks.join(', ')}`, '  '));
  if (seen.managedBy) lines.push('', wrap(clusterApiNote));
  if (hostKeys.length > 0) lines.push('', renderKeys(hostKeys, platform));
  if (assumedUser !== undefined)
    lines.push('', wrapKeepingCode(userNote(setupCommand(cluster, options), assumedUser)));
  if (skippedWorkers.length > 0) {
    const note = `Could not read the host key of ${shortListOf(skippedWorkers)}. Runbooks cannot repair a worker node until you run setup again and its key is recorded.`;
    lines.push('', wrap(note));
  }
  return lines.join('\n');
}

export function userNote(setup: string, user: string): string {
  return `cpr will log in to the masters as ${user}. If your account with passwordless sudo has another name, run \`${setup} --user NAME\`.`;
}

/** Host keys cannot be verified automatically, so the user must compare them. */
function renderKeys(hostKeys: SetupPlan['hostKeys'], { advice }: SetupPlan['platform']): string {
  const debug = advice.nodeShell ? ` or, for a node, through \`${advice.nodeShell}\`` : '';
  const how = `Verify these host keys before you continue. Run \`ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub\` on the console of each machine${debug}.`;
  const width = Math.max(...hostKeys.map(({ name }) => name.length));
  const rows = hostKeys.map(({ name, fingerprint }) => {
    const line = `  ${name.padEnd(width)}  ${fingerprint}`;
    return line.length <= PAGE_WIDTH ? line : `  ${name}\n    ${fingerprint}`;
  });
  return [wrapKeepingCode(how), ...rows].join('\n');
}

const sections: [Step['where'], string][] = [
  ['cluster', 'In the cluster'],
  ['host', 'On this machine'],
  ['temporal', 'In Temporal'],
];

/** Lists the steps that differ from the current state, and counts the rest. */
export function renderSteps(steps: readonly Step[], style: Style): string {
  const blocks = sections.flatMap(([where, title]) => {
    const here = steps.filter((step) => step.where === where);
    if (here.length === 0) return [];
    const same = here.filter(({ change }) => change === 'already so').length;
    const rows = here.filter(({ change }) => change !== 'already so').map((step) => renderStep(step, style));
    const count = same === 0 ? [] : [`  ${style.dim(`unchanged: ${same}`)}`];
    return [[style.bold(title), ...rows, ...count].join('\n')];
  });
  return blocks.join('\n\n');
}

const indent = ' '.repeat(12);

function renderStep({ where, what, change, details }: Step, style: Style): string {
  const first = `  ${(change === 'left out' ? 'skip' : change).padEnd(8)}  ${what}`;
  if (details.length === 0) return first;
  const rest =
    where === 'host'
      ? details.map((line) => `${indent}${line}`).join('\n')
      : wrap(details.join('; '), indent);
  return `${first}\n${style.dim(rest)}`;
}

export function stepData({ where, what, change, details }: Step) {
  return { where, what, change, details };
}

export function summary(steps: readonly Step[]): string {
  const count = steps.filter(needsChange).length;
  return count === 0 ? 'no changes needed' : `${plural(count, 'change')} made`;
}
