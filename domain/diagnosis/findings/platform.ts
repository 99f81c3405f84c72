import type { MasterObservation } from '../../cluster/observation.ts';
import { type Evidence, evidenceFrom, existing, valueOf } from '../../cluster/reading.ts';
import { shortListOf } from '../../text.ts';
import { type FindingDefinition, isWithinMinutes, type Occurrence } from '../definition.ts';

/** Faults outside the control plane, usually caused by a control plane fault. */
export const platformFindings = {
  /** Usually because a node cannot be drained before its reboot, or one of its files was edited. */
  ConfigurationStuck: {
    headline: 'a machine config rollout is stuck',
    symptomOf: 'master',
    find: ({ observation: { platform, masters } }) =>
      (existing(platform.pools) ?? []).flatMap(({ name, degraded }): Occurrence[] => {
        if (degraded === undefined) return [];
        const source = platform.pools?.source ?? '';
        const evidence = [{ fact: `MachineConfigPool ${name}: ${degraded}`, source }];
        const drifted =
          name === 'master' ? masters.flatMap((master) => driftOn(master, degraded, evidence) ?? []) : [];
        if (drifted.length > 0) return drifted;
        const headline = `the machine config rollout in pool ${name} is stuck`;
        const advice = onDiskState.test(degraded) && { fix: driftAdvice };
        return [
          {
            severity: 'warning',
            headline,
            sentence: `the pool ${name} reports: ${degraded}`,
            evidence,
            ...advice,
          },
        ];
      }),
  },

  WorkersNotReady: {
    headline: 'some worker nodes are not Ready',
    symptomOf: 'API writes',
    find: ({ observation: { cluster, workers } }) => {
      const all = valueOf(workers) ?? [];
      const notReady = all.filter(({ ready }) => ready !== 'True');
      if (!workers || notReady.length === 0) return undefined;
      // Nodes cordoned by an administrator or an update should not page anyone.
      const isIntended = notReady.every(({ cordoned }) => cordoned);
      // Ready=False is reported by the kubelet, so the kubelet is working.
      const isStalled = notReady.some(({ ready, cordoned }) => ready === 'Unknown' && !cordoned);
      const names = shortListOf(notReady.map(({ name }) => name));
      const verb = notReady.length === 1 ? 'is' : 'are';
      const state = isIntended ? 'not Ready (cordoned)' : 'not Ready';
      return {
        severity: isIntended ? 'info' : 'warning',
        sentence: `${notReady.length} of ${all.length} worker nodes ${verb} ${state}: ${names}`,
        evidence: notReady.slice(0, 20).map(({ name, ready, cordoned }) => ({
          fact: `Node ${name}: Ready=${ready}${cordoned ? ', cordoned' : ''}`,
          source: workers.source,
        })),
        ...(isStalled ? { remedy: { runbook: 'KubeletRestart', target: cluster } } : {}),
      };
    },
  },

  BareMetalHostHangs: {
    headline: 'a bare-metal host is stuck',
    symptomOf: 'master',
    find: ({ observation: { platform, at } }) => {
      const hosts = (existing(platform.hosts) ?? []).filter(
        ({ error, since }) => error !== '' || (since !== undefined && !isWithinMinutes(since, at, 30)),
      );
      if (!platform.hosts || hosts.length === 0) return undefined;
      // Inspection needs metal3, whose only pod can be stuck terminating on a failed node.
      const stuck = existing(platform.metal3)?.pods.find(({ terminating }) => terminating);
      const description = hosts.map(({ name, state, error }) =>
        error === '' ? `${name} is ${state}` : `${name} is ${state} (${error})`,
      );
      const subject = hosts.length === 1 ? 'a bare-metal host is' : 'bare-metal hosts are';
      const reason = stuck
        ? `. The metal3 pod, which manages the hosts, is stuck terminating on ${stuck.node} and cannot start elsewhere`
        : '';
      return {
        severity: 'warning',
        ...(stuck ? { node: stuck.node } : {}),
        sentence: `${subject} stuck: ${shortListOf(description)}${reason}`,
        evidence: hosts.slice(0, 20).map(({ name, state, since, error }) => {
          const detail = error === '' ? '' : `, ${error}`;
          return {
            fact: `${name}: ${state} since ${since ?? 'an unknown time'}${detail}`,
            source: platform.hosts?.source ?? '',
          };
        }),
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

const onDiskState = /unexpected on-disk state.*(mismatch for file|could not stat file)/;

const driftAdvice =
  "Restore the file's content and mode from /etc/machine-config-daemon/currentconfig on that node. To keep an edit, put it into a MachineConfig. Creating /run/machine-config-daemon-force also restores the file, but reboots the node.";

/** The pool's message is shortened, and may name only the first master. */
function driftOn(
  { name, node }: MasterObservation,
  ofPool: string,
  evidence: Evidence[],
): Occurrence | undefined {
  const error = valueOf(node)?.machineConfig?.error ?? (ofPool.includes(`Node ${name} is`) ? ofPool : '');
  if (!onDiskState.test(error)) return undefined;
  return {
    severity: 'warning',
    node: name,
    headline: `the machine-config daemon on ${name} is degraded`,
    sentence: `the machine-config daemon on ${name} has found a changed file, and applies no update until it is restored`,
    evidence,
    errors: evidenceFrom(node.source, [`the machine-config daemon on ${name} reports: ${error}`]),
    fix: driftAdvice,
  };
}
