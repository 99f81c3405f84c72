import type { Observation } from '../../domain/cluster/observation.ts';
import type { StaticPodOperator } from '../../domain/cluster/platform-view.ts';
import { existing } from '../../domain/cluster/reading.ts';
import { redeploymentReason } from '../../domain/diagnosis/revisions.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import type {
  RevisionActivityInput,
  RevisionParameters,
} from '../../domain/runbooks/static-pod-revision/parameters.ts';
import { checkBeforeForcing } from '../../domain/runbooks/static-pod-revision/preflight.ts';
import { observeControlPlane } from '../cluster/control-plane/observe-control-plane.ts';
import { type Command, runScript } from '../cluster/etcd/run-script.ts';
import { parseStaticPodOperator } from '../cluster/platform/parse-operators.ts';
import { failure } from '../common/failure.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { readStaticPodOperator } from '../connections/objects/platform-reads.ts';

/** Operators write their status in bursts. After this many conflicts, the next attempt starts with a new observation. */
const MAX_TRIES = 5;
/** The script makes up to three requests, each of which may take 20 seconds. */
const SCRIPT_TIMEOUT_MS = 90_000;

/**
 * The script patches only the version of the object that was checked here. An attempt that finds the run's own value
 * needs no checks, and would fail them: the rollout has begun.
 */
export async function forceNewRevision(
  access: ClusterAccess,
  { pins: params }: RevisionActivityInput,
  attempt: number,
): Promise<ActivityResult> {
  const { operator: kind, executor, runId } = params;
  const reason = redeploymentReason(params);
  const observation = await observeControlPlane(access.cluster, access.transport, access.signal);
  for (let tries = 0; tries < MAX_TRIES; tries++) {
    const object = await withApi(access, (api) => readStaticPodOperator(api, `${kind}s`));
    if (object.spec?.forceRedeploymentReason === reason) return forcedResult(reason, false);
    const because = checkCurrent(parseStaticPodOperator(kind, object), observation, params);
    if (because !== undefined) throw notForced(because, attempt);
    const version = object.metadata?.resourceVersion;
    if (version === undefined) throw notForced(`${kind}s/cluster has no resourceVersion`, attempt);
    const command: Command = ['force-revision.sh', kind, version, reason];
    const { state, changed } = await runScript(access, executor, command, SCRIPT_TIMEOUT_MS, runId);
    if (state === 'forced') return forcedResult(reason, changed === 'yes');
  }
  throw failure('ApiUnreachable', `could not update ${kind}s/cluster: too many conflicts`);
}

/** The observation takes seconds, in which the operator or an administrator may have acted. */
function checkCurrent(
  current: StaticPodOperator,
  observation: Observation,
  params: RevisionParameters,
): string | undefined {
  const because = checkBeforeForcing(observation, params);
  if (because !== undefined) return because;
  const { platform } = observation;
  const observed = existing(platform.operators)?.find(({ kind }) => kind === current.kind);
  if (current.forceRedeploymentReason !== observed?.forceRedeploymentReason)
    return 'someone else has just forced one';
  const operators = { ...platform.operators, value: [current] };
  return checkBeforeForcing({ ...observation, platform: { ...platform, operators } }, params);
}

function forcedResult(reason: string, changed: boolean): ActivityResult {
  const sentence = changed
    ? `forceRedeploymentReason is "${reason}": the operator will create a new revision`
    : `forceRedeploymentReason is already "${reason}"`;
  return { changed, sentence };
}

/** The script of an earlier attempt may have lost its connection and still make the change. */
export function notForced(because: string, attempt: number): Error {
  return failure('PreconditionFailed', `not forcing a revision now: ${because}`, { unbegun: attempt === 1 });
}
