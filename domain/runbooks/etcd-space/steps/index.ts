import type { SpaceStep } from '../context.ts';
import { compact, objectsFit } from './history.ts';
import { snapshot } from './snapshot.ts';
import { defragment, disarm, verify } from './space.ts';

/** The steps in order. Only object history is ever lost, and the snapshot contains it. */
export const spaceSteps: readonly SpaceStep[] = [snapshot, compact, objectsFit, defragment, disarm, verify];
