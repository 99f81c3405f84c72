import type { QuorumStep } from '../context.ts';
import { fence, fenceOnReturn } from './fence.ts';
import { join } from './join.ts';
import { noteLoss, prepare } from './prepare.ts';
import { api, restore, startMembers } from './start.ts';
import { verifyMembers, verifyPlatform, verifyServing } from './verify.ts';

/** The steps in order. Nothing is stopped until the new data is ready, or started until the old data is fenced. */
export const quorumSteps: readonly QuorumStep[] = [
  prepare,
  noteLoss,
  fence,
  fenceOnReturn,
  restore,
  startMembers,
  api,
  join,
  verifyServing,
  verifyMembers,
  verifyPlatform,
];
