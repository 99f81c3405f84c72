import type { OnPlatform } from '../../../platform/platform.ts';
import { scriptsOf } from '../../../run/step.ts';
import type { QuorumStep } from '../plan/parameters.ts';
import { restoreOn } from '../platforms.ts';
import { fence, fenceOnReturn, noteLoss, prepare } from './prepare.ts';
import { addMembers, api, join, restore, startMembers } from './start.ts';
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
  addMembers,
  verifyServing,
  verifyMembers,
  verifyPlatform,
];

/** Includes the scripts of steps that a plan omits, because OldMemberGuard may add a member later. */
export function quorumScripts(on: OnPlatform): string[] {
  const unused = [join, addMembers].filter(({ id }) => id !== restoreOn(on).joinStep);
  return scriptsOf(quorumSteps.filter((step) => !unused.includes(step)));
}
