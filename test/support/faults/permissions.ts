import type { Observation } from '../../../domain/cluster/observation.ts';
import type { OwnToken } from '../../../domain/cluster/own-token.ts';
import { unknown } from '../../../domain/cluster/reading.ts';
import { secondsAfter } from '../observations.ts';
import type { Fault } from './faults.ts';

const forbidden = unknown('GET /api/v1/nodes: 403 nodes is forbidden', 'GET nodes', 'ApiForbidden');

/** A token that was issued for 30 days. */
function tokenFor({ at }: Observation, daysLeft: number): OwnToken {
  const inDays = (days: number) => secondsAfter(at, days * 86_400);
  return { account: 'control-plane-recovery/cpr', from: inDays(daysLeft - 30), until: inDays(daysLeft) };
}

/** Problems with the token and RBAC permissions of cpr. */
export const permissionFaults: Fault[] = [
  [
    'the cpr token was not renewed and expires in six days',
    ['OwnTokenEnding'],
    (observation) => (observation.ownToken = tokenFor(observation, 6)),
  ],
  [
    'the cpr token has expired and the API rejects it',
    ['OwnTokenEnding'],
    (observation) => {
      observation.ownToken = tokenFor(observation, 0);
      observation.api = unknown('GET /version: 401 Unauthorized', 'GET /version', 'ApiForbidden');
    },
  ],
  [
    'the role from an earlier release does not allow listing Nodes',
    ['RightsMissing'],
    (observation) => (observation.workers = forbidden),
  ],
  [
    'the platform role is from an earlier release',
    ['RightsMissing'],
    ({ platform }) => Object.assign(platform, { version: forbidden, pools: forbidden }),
  ],
];
