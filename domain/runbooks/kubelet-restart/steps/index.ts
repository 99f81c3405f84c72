import type { KubeletRestartStep } from '../context.ts';
import { saveDiagnostics } from './diagnostics.ts';
import { restart, restartRuntime } from './restart.ts';
import { verify } from './verify.ts';

/** All KubeletRestart steps, in order. The runtime comes first: a kubelet cannot do anything while it is hung. */
export const kubeletRestartSteps: readonly KubeletRestartStep[] = [
  saveDiagnostics,
  restartRuntime,
  restart,
  verify,
];
