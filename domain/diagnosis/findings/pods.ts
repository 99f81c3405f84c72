import type { FailingPod } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { listOf } from '../../text.ts';
import { type FindingDefinition, type ObservedMaster, type Occurrence, onEachMaster } from '../definition.ts';
import { apiOutages, nodeFaults } from '../possible-causes.ts';

/** Failing platform pods, detected in the kubelet log. That log is available only in a must-gather. */
export const podFindings = {
  StaticPodSilent: {
    headline: 'a static pod on NODE is unresponsive',
    causedBy: [...apiOutages, ...nodeFaults],
    find: onEachMaster((observed) => {
      const [guard] = failing(observed, 'health check');
      if (!guard) return undefined;
      const [, name = guard.pod] = /^[^/]+\/(.+)-guard-/.exec(guard.pod) ?? [];
      const times = `${guard.times} ${guard.times === 1 ? 'health check' : 'health checks'}`;
      const where = `the static pod ${name} on ${observed.master.name}`;
      return {
        ...(guard.goesOn
          ? {}
          : { headline: `a static pod on ${observed.master.name} was briefly unresponsive` }),
        severity: guard.goesOn ? 'warning' : 'info',
        sentence: guard.goesOn
          ? `${where} is not responding to its health check`
          : `${where} failed ${times}, most recently at ${guard.lastAt}, and has responded since. This happens on every restart`,
        evidence: evidenceOf(observed, 'health check'),
      };
    }),
  },

  PodsCrashLooping: {
    headline: 'pods on NODE are crash-looping',
    causedBy: [...apiOutages, ...nodeFaults],
    find: onEachMaster((observed) => {
      const pods = failing(observed, 'crash loop').filter(({ goesOn }) => goesOn);
      if (pods.length === 0) return undefined;
      const names = listOf(pods.map(({ pod }) => pod));
      return {
        severity: 'info',
        sentence: `the kubelet on ${observed.master.name} keeps restarting ${names} (CrashLoopBackOff)`,
        evidence: evidenceOf(observed, 'crash loop'),
      };
    }),
  },
} satisfies Record<string, FindingDefinition>;

function failing({ master }: ObservedMaster, fault: FailingPod['fault']): FailingPod[] {
  return (valueOf(master.kubeletLog)?.failingPods ?? []).filter((pod) => pod.fault === fault);
}

function evidenceOf(observed: ObservedMaster, fault: FailingPod['fault']): Occurrence['evidence'] {
  const source = observed.master.kubeletLog?.source ?? '';
  return failing(observed, fault).map(({ pod, times, lastAt }) => ({
    fact: `${pod}: ${fault}, ${times} times, last at ${lastAt}`,
    source,
  }));
}
