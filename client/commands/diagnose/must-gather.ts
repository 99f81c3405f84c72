import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { verdictOf } from '../../../domain/diagnosis/overview/checks.ts';
import { sentenceCase, sizeOf } from '../../../domain/text.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import type { Context } from '../../context.ts';
import { type Gap, gapsIn } from '../../must-gather/gaps.ts';
import { readMustGather } from '../../must-gather/read-must-gather.ts';
import { joinNonEmpty, labeled } from '../../render/text.ts';
import { formatTime } from '../../render/time.ts';
import type { View } from '../../render/view.ts';
import { showWaiting } from '../../terminal/show-progress.ts';
import { renderHealth } from './render.ts';

/** A health check result, plus must-gather details. */
export interface MustGatherResult extends HealthCheckResult {
  mustGather: {
    path: string;
    /** What could not be read, and why. */
    damage: string[];
    /** Missing information, and the commands that would collect it. */
    notKnown: Gap[];
  };
}

/** Applies the same rules as for a live cluster, without Temporal or cluster access. */
export async function diagnoseMustGather(context: Context, path: string): Promise<MustGatherResult> {
  const { io } = context;
  const since = io.now();
  let done = '';
  const progress = (bytes: number, of: number) => {
    done = of === 0 ? `, ${sizeOf(bytes)}` : `, ${Math.floor((bytes / of) * 100)} % of ${sizeOf(of)}`;
  };
  const gathered = await showWaiting(
    context,
    () => `Reading ${path}${done}`,
    () => readMustGather(path, { signal: io.signal, progress }),
  );
  const { observation, open, etcd, damage, bytes } = gathered;
  const findings = diagnose(observation, open, etcd);
  const verdict = verdictOf(observation, findings);
  return {
    cluster: observation.cluster,
    at: observation.at,
    ...verdict,
    ...(verdict.healthy && damage.length > 0 && { healthy: false, verdict: 'inconclusive' }),
    findings,
    cost: { apiCalls: 0, bytes, milliseconds: Math.max(1, io.now() - since) },
    mustGather: { path, damage, notKnown: gapsIn(gathered, findings) },
  };
}

export function renderMustGather(result: MustGatherResult, view: View): string {
  const { cluster, at, mustGather } = result;
  const { path, damage, notKnown } = mustGather;
  const clusterNote = cluster === '' ? '' : `, cluster ${cluster}`;
  const about = joinNonEmpty([
    labeled('Collected', `${formatTime(at, view.now)}${clusterNote}.`, view.style),
    labeled('Damaged', describeDamage(damage, view), view.style),
    ...notKnown
      .slice(0, view.wide ? undefined : MAX_GAPS)
      .map(({ what, ask }) =>
        labeled('Unknown', `${sentenceCase(what)}. To find out, run:`, view.style, [ask]),
      ),
  ]);
  return `${renderHealth({ ...result, cluster: path }, view)}\n\n${about}`;
}

/** A longer list would bury the diagnosis. */
const MAX_GAPS = 2;

function describeDamage(damage: string[], { wide }: View): string {
  const [first, ...more] = damage;
  if (first === undefined) return '';
  if (wide) return damage.map((what) => `${what}.`).join(' ');
  return more.length === 0 ? `${first}.` : `${first}. Use -o wide to see ${more.length} more.`;
}
