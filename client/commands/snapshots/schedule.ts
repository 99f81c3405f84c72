import { formatDuration } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { needsChange, type Step } from '../../setup/step.ts';
import { printResult } from '../../terminal/output.ts';
import { backupScheduleSteps } from '../setup/temporal-steps.ts';
import { requireRealCluster } from './find-copies.ts';

export async function applySchedule(context: Context, cluster: string): Promise<void> {
  const everyMs = (await requireRealCluster(context, cluster)).backups?.everyMs;
  const [step] = await backupScheduleSteps(await context.connect(), cluster, everyMs);
  if (step && needsChange(step)) await step.apply();
  const change = (step && changes[step.change]) ?? 'unchanged';
  const text = () =>
    everyMs === undefined
      ? `Backup schedule for ${cluster} ${step ? change : 'not created'}: the inventory has no \`backups.every\`.`
      : `Backup schedule for ${cluster} ${change} (every ${formatDuration(everyMs)}).`;
  await printResult(context, { data: { cluster, everyMs, change }, text });
}

const changes: Partial<Record<Step['change'], string>> = {
  create: 'created',
  change: 'changed',
  remove: 'deleted',
};
