import { type ActivityResult, verifiedResult } from '../../domain/run/activities.ts';
import type {
  RevisionActivityInput,
  RevisionParameters,
} from '../../domain/runbooks/static-pod-revision/parameters.ts';
import {
  type RolloutResult,
  verifyNewRevision,
} from '../../domain/runbooks/static-pod-revision/postconditions.ts';
import { parseMirrorPods } from '../cluster/control-plane/parse/objects.ts';
import { readingOf } from '../cluster/control-plane/readings.ts';
import { parseStaticPodOperator } from '../cluster/platform/parse-operators.ts';
import { failure, messageOf } from '../common/failure.ts';
import { type SoakTimes, waitUntilStable } from '../common/wait-until-stable.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { readStaticPodOperator } from '../connections/objects/platform-reads.ts';
import { listMirrorPods } from '../connections/objects/reads.ts';

/** A rollout takes minutes; polling more often would only add load. */
const POLL_MS = 5000;

/** Waits until every master has run the new revision for `soakMs`, or until that revision is stuck too. */
export async function verifyRollout(
  access: ClusterAccess,
  { pins: params, soakMs, timeoutMs }: RevisionActivityInput & SoakTimes,
): Promise<ActivityResult> {
  const checkOnce = async () => unlessStuck(await readRollout(access, params));
  const { proofs } = await waitUntilStable(
    checkOnce,
    (missing) => failure('NotYetHealthy', `the rollout has not finished in time: ${missing}`),
    { soakMs, timeoutMs, pollMs: POLL_MS, signal: access.signal, goal: 'for the new revision' },
  );
  return { ...verifiedResult(proofs), proofs };
}

export function unlessStuck(result: RolloutResult): RolloutResult {
  if (result.stuck !== undefined) throw failure('ForcedRevisionStuck', result.stuck);
  return result;
}

/** A read may fail while an API server restarts, which does not end the wait. */
async function readRollout(access: ClusterAccess, params: RevisionParameters): Promise<RolloutResult> {
  try {
    return await withApi(access, async (api) => {
      const operator = parseStaticPodOperator(
        params.operator,
        await readStaticPodOperator(api, `${params.operator}s`),
      );
      const masters = await Promise.all(
        params.masters.map(async (name) => ({
          name,
          mirrorPods: await readingOf(listMirrorPods(api, name).then(parseMirrorPods), `GET pods on ${name}`),
        })),
      );
      const at = new Date(Date.now() + api.clockOffsetMs()).toISOString();
      return verifyNewRevision(operator, { at, masters }, params);
    });
  } catch (error) {
    access.signal.throwIfAborted();
    return { proofs: [], missing: [`could not read the operator's status: ${messageOf(error)}`] };
  }
}
