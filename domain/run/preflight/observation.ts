import type { Observation } from '../../cluster/observation.ts';
import { factOf, valueOf } from '../../cluster/reading.ts';
import { preflightFailure, type PreflightFailure } from '../refusals.ts';

/** Preflight checks on whether an observation can be used for a decision. */

/** An older observation may no longer reflect the cluster. */
const maxObservationAgeMs = 10 * 60_000;

export function checkObservationAge(
  { at, cluster }: Pick<Observation, 'at' | 'cluster'>,
  now: string,
): PreflightFailure<'EvidenceIncomplete'> | undefined {
  const age = Math.abs(Date.parse(now) - Date.parse(at));
  if (age <= maxObservationAgeMs) return undefined;
  return preflightFailure('EvidenceIncomplete', `the observation of ${cluster} is too old to act on`, [
    { fact: `observed at ${at}, decided at ${now}`, source: 'the observation' },
  ]);
}

export function checkApiReachable({
  api,
  cluster,
  masters,
}: Observation): PreflightFailure<'ApiUnreachable'> | undefined {
  if (api.known) return undefined;
  const effect = masters.length === 1 ? '' : ', so the state of the other masters is unknown';
  const because = `the API server of ${cluster} is unreachable${effect}`;
  return preflightFailure('ApiUnreachable', because, [factOf(api, 'API', () => '')]);
}

/** The first Kubernetes minor version whose API server supports SelfSubjectReview ("who am I?"). */
const minMinorVersion = 28;

/** Without SelfSubjectReview a recovery cannot be verified, and the run would block after changing the node. */
export function checkKubernetesVersion({
  api,
}: Observation): PreflightFailure<'EvidenceIncomplete'> | undefined {
  const version = valueOf(api)?.version ?? '';
  const [, minor] = /^v1\.(\d+)\b/.exec(version) ?? [];
  if (minor !== undefined && Number(minor) >= minMinorVersion) return undefined;
  const fact = `the API server version is ${version === '' ? 'not reported' : version}`;
  return preflightFailure(
    'EvidenceIncomplete',
    `an API server older than Kubernetes 1.${minMinorVersion} cannot report a kubelet's authenticated identity, so the recovery could not be verified`,
    [{ fact, source: api.source }],
  );
}
