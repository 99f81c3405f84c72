import { join } from 'node:path';
import { withLock } from '../../../lib/locks.ts';
import { root } from '../../../worker/version.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { setupFailed } from '../../setup/error.ts';
import { paths } from '../../setup/host/layout.ts';
import { pageCaFile, planInstall, planRenewal } from '../../setup/host/plan-install.ts';
import { requireSupportedHost } from '../../setup/host/preflight.ts';
import { type Choices, choicesSchema } from '../../setup/host/settings.ts';
import { needsChange, type Step } from '../../setup/step.ts';
import { printNote, printResult, styleOf } from '../../terminal/output.ts';
import { progressOf, showWaiting } from '../../terminal/show-progress.ts';
import { applySteps, confirm } from '../setup/apply-steps.ts';
import { renderSteps, stepData, summary } from '../setup/render.ts';
import { renderInstalled } from './render.ts';

export interface InstallOptions extends Partial<Record<keyof Choices, string>> {
  renewCertificates?: boolean;
  dryRun?: boolean;
  yes?: boolean;
}

export async function runInstall(context: Context, options: InstallOptions): Promise<void> {
  const choices = choicesIn(context, options);
  await requireSupportedHost();
  const lock = { what: 'cpr install', progress: progressOf(context), signal: context.io.signal };
  await withLock(paths.configuration, lock, () => planAndApply(context, choices, options));
}

function choicesIn(context: Context, options: InstallOptions): Choices {
  const unused = (['config', 'profile', 'address'] as const).find(
    (name) => context.options[name] !== undefined,
  );
  if (unused)
    throw failure('BadUsage', {
      what: `--${unused} does not apply: the services use ${paths.inventory} and the Temporal server on this host.`,
      next: 'See `cpr explain systemd`.',
    });
  const parsed = choicesSchema.safeParse(options);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  const flag = String(issue?.path[0]).replace(/[A-Z]/, '-$&').toLowerCase();
  throw failure('BadUsage', {
    what: `Invalid --${flag}: ${issue?.message}.`,
    next: 'See `cpr install --help`.',
  });
}

async function planAndApply(
  context: Context,
  choices: Choices,
  { renewCertificates, dryRun, yes }: InstallOptions,
): Promise<void> {
  const style = styleOf(context);
  const request = {
    ...choices,
    cpr: join(root, 'bin/cpr'),
    now: context.io.now(),
    signal: context.io.signal,
  };
  const plan = await showWaiting(context, 'inspecting this host', () =>
    (renewCertificates ? planRenewal : planInstall)(request),
  );
  const { settings, inventory, steps } = plan;
  const data = {
    ...settings,
    inventory: inventory.file,
    approvalPage: inventory.approvalPage?.url,
    pageCa: pageCaFile(inventory),
    steps: steps.map(stepData),
  };
  if (dryRun) return printResult(context, { data, text: () => renderSteps(steps, style) });
  if (steps.some(needsChange)) {
    printNote(context, `${renderSteps(steps, style)}\n`);
    await confirm(context, 'Apply these changes?', yes);
    await applySteps(context, steps.map(explainingFailure));
    printNote(context, '');
  }
  const text = () =>
    renewCertificates ? `The certificates are current: ${summary(steps)}.` : renderInstalled(plan, style);
  await printResult(context, { data, text });
}

/** A full disk or a failed apt-get is a problem of the host, not an internal error. */
function explainingFailure(step: Step): Step {
  const explain = (error: Error) => {
    if (error.name === 'SetupError') throw error;
    throw setupFailed(
      `Cannot ${step.change} ${step.what}.\n${error.message}`,
      'Fix the problem, then run the same command again to continue.',
    );
  };
  return { ...step, apply: (report) => step.apply(report).catch(explain) };
}
