import type { QuorumStep } from '../stage.ts';
import { fence, guard } from './fence.ts';
import { join } from './join.ts';
import { noteLoss, prepare } from './prepare.ts';
import { api, restore, startMembers } from './start.ts';
import { verifyPlatform, verifyServing, verifyWhole } from './verify.ts';

/** EtcdQuorumRestore, from top to bottom. Nothing is stopped before the new data is ready, and nothing started before the old is fenced. */
export const quorumSteps: readonly QuorumStep[] = [
  prepare,
  noteLoss,
  fence,
  guard,
  restore,
  startMembers,
  api,
  join,
  verifyServing,
  verifyWhole,
  verifyPlatform,
];
