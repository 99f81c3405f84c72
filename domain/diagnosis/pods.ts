import type { FailingPod } from '../cluster/observation.ts';
import { valueOf } from '../cluster/reading.ts';
import { listOf } from '../text.ts';
import { type Entry, type Found, type MasterLook, onEachMaster } from './entry.ts';
import { cutOff, nodeFaults } from './possible-causes.ts';

/** Failing platform pods, detected in the kubelet log. That log is available only in a must-gather. */
export const podFindings = {
  StaticPodSilent: {
    headline: 'a static pod on NODE is unresponsive',
    causedBy: [...cutOff, ...nodeFaults],
    find: onEachMaster((look) => {
      const [guard] = failing(look, 'health check');
      if (!guard) return undefined;
      const [, name = guard.pod] = /^[^/]+\/(.+)-guard-/.exec(guard.pod) ?? [];
      const times = `${guard.times} ${guard.times === 1 ? 'health check' : 'health checks'}`;
      const where = `the static pod ${name} on ${look.master.name}`;
      return {
        ...(guard.goesOn ? {} : { headline: `a static pod on ${look.master.name} was briefly unresponsive` }),
        severity: guard.goesOn ? 'warning' : 'info',
        sentence: guard.goesOn
          ? `${where} is not responding to its health check`
          : `${where} failed ${times}, most recently at ${guard.lastAt}, and has responded since. This happens on every restart`,
        evidence: evidenceOf(look, 'health check'),
      };
    }),
  },

  PodsCrashLooping: {
    headline: 'pods on NODE are crash-looping',
    causedBy: [...cutOff, ...nodeFaults],
    find: onEachMaster((look) => {
      const pods = failing(look, 'crash loop').filter(({ goesOn }) => goesOn);
      if (pods.length === 0) return undefined;
      const names = listOf(pods.map(({ pod }) => pod));
      return {
        severity: 'info',
        sentence: `the kubelet on ${look.master.name} keeps restarting ${names} (CrashLoopBackOff)`,
        evidence: evidenceOf(look, 'crash loop'),
      };
    }),
  },
} satisfies Record<string, Entry>;

function failing({ master }: MasterLook, fault: FailingPod['fault']): FailingPod[] {
  const log = master.kubeletLog && valueOf(master.kubeletLog);
  return (log?.failingPods ?? []).filter((pod) => pod.fault === fault);
}

function evidenceOf(look: MasterLook, fault: FailingPod['fault']): Found['evidence'] {
  const source = look.master.kubeletLog?.source ?? '';
  return failing(look, fault).map(({ pod, times, lastAt }) => ({
    fact: `${pod}: ${fault}, ${times} times, last at ${lastAt}`,
    source,
  }));
}
