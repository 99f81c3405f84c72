import type { KubeletRestartStep } from '../stage.ts';
import { restart, restartRuntime } from './restart.ts';
import { saveDiagnostics } from './traces.ts';
import { verify } from './verify.ts';

/** All KubeletRestart steps, in order. The runtime comes first: a kubelet cannot do anything while it is hung. */
export const kubeletRestartSteps: readonly KubeletRestartStep[] = [
  saveDiagnostics,
  restartRuntime,
  restart,
  verify,
];
