import type { KubeletRestartStep } from '../stage.ts';
import { restart, restartRuntime } from './restart.ts';
import { keepTraces } from './traces.ts';
import { verify } from './verify.ts';

/** All KubeletRestart steps, in order. The runtime comes first: a kubelet cannot do anything while it is hung. */
export const kubeletRestartSteps: readonly KubeletRestartStep[] = [
  keepTraces,
  restartRuntime,
  restart,
  verify,
];
