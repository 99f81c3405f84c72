import type { KubeletEvidence, Observation } from '../../../domain/cluster/observation.ts';

/** One change to the healthy control plane (on master-1 if it affects a node) and the expected findings, in order. */
export type Fault = [
  when: string,
  found: string[],
  change: (observation: Observation, kubelet: KubeletEvidence) => unknown,
  /** Matches the first finding's sentence, followed by its first error. */
  text?: RegExp,
];
