import type { ActResult } from '../../domain/run/acts.ts';
import type { PauseInput } from '../../domain/run/remediators/acts.ts';
import {
  judgePause,
  judgeResume,
  type PauseJudgement,
  pausesIn,
  remediatorName,
} from '../../domain/run/remediators/pausing.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import { readUnlessGone } from '../connections/objects/reads.ts';
import { failure } from '../failure.ts';
import { onObject, patchOnce } from './on-object.ts';

type Paused = PauseInput['pins'];
type Named = Paused['remediators'][number];
type Judge = (kind: Named['kind'], object: unknown) => Promise<PauseJudgement>;

/** `isOver`: whether a cpr run has definitely finished. */
export async function pauseRemediators(
  reach: Reach,
  { runId, remediators }: Paused,
  isOver: (runId: string) => Promise<boolean>,
): Promise<ActResult> {
  const judge: Judge = async (kind, object) => {
    const over = new Set<string>();
    const { paused, pausedBy = [], remediates = [] } = pausesIn(kind, object);
    const busy = remediates.filter((node) => node in reach.cluster.masters);
    if (busy.length > 0 && !paused && pausedBy.length === 0) return { is: 'busy', with: busy };
    for (const run of pausedBy) if (run !== runId && (await isOver(run))) over.add(run);
    return judgePause(kind, object, runId, over);
  };
  return await forEach(reach, remediators, judge, {
    done: 'paused',
    so: 'already paused by this run',
    theirs: (by) => `paused by someone else (${by}), who must resume it`,
  });
}

export async function resumeRemediators(reach: Reach, { runId, remediators }: Paused): Promise<ActResult> {
  const judge: Judge = async (kind, object) => judgeResume(kind, object, runId);
  return await forEach(reach, remediators, judge, {
    done: 'resumed',
    so: 'not paused by this run',
    theirs: (by) => `paused by someone else (${by}) and was left unchanged`,
  });
}

interface Sentences {
  done: string;
  so: string;
  theirs: (by: string) => string;
}

async function forEach(
  reach: Reach,
  remediators: Named[],
  judge: Judge,
  sentences: Sentences,
): Promise<ActResult> {
  const results: string[] = [];
  let changed = false;
  // Sequential, so that after a failure it is clear which ones were changed.
  for (const remediator of remediators) {
    const judged = await judgeOne(reach, remediator, judge);
    changed ||= judged?.is === 'open';
    results.push(`${remediatorName(remediator)} is ${sentenceFor(judged, sentences)}`);
  }
  return { changed, sentence: results.join('; ') || 'there are no remediators' };
}

/** Undefined if the remediator was deleted. */
async function judgeOne(reach: Reach, remediator: Named, judge: Judge): Promise<PauseJudgement | undefined> {
  const path = pathOf(remediator);
  return await onObject(reach, async (api) => {
    const object = await readUnlessGone(api, path);
    if (object === undefined) return undefined;
    const judged = await judge(remediator.kind, object);
    if (judged.is !== 'open') return judged;
    const hasHappened = async () =>
      (await judge(remediator.kind, await readUnlessGone(api, path))).is === 'so';
    await patchOnce(api, path, judged.patch, hasHappened);
    return judged;
  });
}

function sentenceFor(judged: PauseJudgement | undefined, { done, so, theirs }: Sentences): string {
  if (!judged) return 'gone';
  if (judged.is === 'theirs') return theirs(judged.by);
  if (judged.is === 'busy')
    return `left active: it has started remediating ${judged.with.join(', ')} and can cancel that only while active`;
  return judged.is === 'open' ? done : so;
}

function pathOf({ kind, namespace, name }: Named): string {
  const object = encodeURIComponent(name);
  if (kind === 'NodeHealthCheck') return `/apis/remediation.medik8s.io/v1alpha1/nodehealthchecks/${object}`;
  if (namespace === '') throw failure('PreconditionFailed', `${kind} ${name} has no namespace`);
  return `/apis/machine.openshift.io/v1beta1/namespaces/${encodeURIComponent(namespace)}/machinehealthchecks/${object}`;
}
