import type { SpaceStep } from '../context.ts';
import { snapshot } from './snapshot.ts';
import { compact, defragment, disarm, objectsFit, verify } from './space.ts';

/** The steps in order. Only object history is ever lost, and the snapshot contains it. */
export const spaceSteps: readonly SpaceStep[] = [snapshot, compact, objectsFit, defragment, disarm, verify];
