import type { Alert } from '../../cluster/functions.ts';
import type { Observation } from '../../cluster/observation.ts';
import { type Evidence, evidenceFrom, factOf, valueOf } from '../../cluster/reading.ts';
import { shortListOf } from '../../text.ts';
import { type FindingDefinition, isWithinMinutes } from '../definition.ts';
import { describeSpan } from './certificates/renewal.ts';

/** Findings from evidence that only an archive has. */
export const archiveFindings = {
  /** The controller manager would have marked these Nodes Unknown, so it is not working either. */
  NodeStatusStale: {
    headline: 'the status of the cluster is out of date',
    commands: ['oc get leases -n kube-node-lease', 'oc get csr'],
    find: ({ observation: { masters, at } }) => {
      const nodes = masters.flatMap(({ node }) => valueOf(node) ?? []);
      const newest = nodes
        .map(({ heartbeatAt = at }) => heartbeatAt)
        .toSorted()
        .at(-1);
      // A kubelet posts an unchanged status every five minutes, and collecting a must-gather can take an hour.
      if (newest === undefined || isWithinMinutes(newest, at, 120)) return undefined;
      if (!nodes.some(({ ready }) => ready === 'True')) return undefined;
      const headline = `no master has reported for ${describeSpan(Date.parse(at) - Date.parse(newest))}`;
      return {
        severity: 'critical',
        headline,
        sentence: `${headline}, so the status of Nodes, pods and operators is out of date`,
        evidence: masters.map(({ name, node }) =>
          factOf(
            node,
            `Node ${name}`,
            ({ ready, heartbeatAt }) => `Ready=${ready}, last heartbeat ${heartbeatAt}`,
          ),
        ),
      };
    },
  },

  GatherFailed: {
    headline: '`oc adm must-gather` failed',
    symptomOf: 'API writes',
    find: ({ observation }) => {
      const errors = gatherErrors(observation);
      if (errors.length === 0) return undefined;
      const sentence =
        '`oc adm must-gather` could not run its pod on the cluster, and collected only basic resources';
      return { severity: 'warning', sentence, evidence: [], errors };
    },
  },

  AlertsFiring: {
    headline: 'alerts are firing',
    find: ({ observation }) => {
      const alerts = (valueOf(observation.functions?.alerts) ?? []).filter(
        ({ name }) => !clockAlerts.test(name) && !diskAlerts.test(name),
      );
      if (alerts.length === 0) return undefined;
      return {
        severity: alerts.some(({ severity }) => severity === 'critical') ? 'warning' : 'info',
        sentence: `these alerts are firing: ${shortListOf([...new Set(alerts.map(({ name }) => name))])}`,
        evidence: alertFacts(observation, (alert) => alerts.includes(alert)),
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

/** These alerts are evidence for ClockSkew and EtcdDiskSlow. */
export const clockAlerts = /^NodeClock/;
export const diskAlerts = /^etcdHigh(?:Fsync|Commit)Durations$/;

export function alertFacts({ functions }: Observation, matches: (alert: Alert) => boolean): Evidence[] {
  const alerts = (valueOf(functions?.alerts) ?? []).filter(matches);
  return evidenceFrom(
    functions?.alerts?.source ?? '',
    alerts.map(({ name, severity, target }) => {
      const about = target && ` for ${target}`;
      return `${severity} alert ${name} is firing${about}`;
    }),
  );
}

export function gatherErrors({ functions }: Observation): Evidence[] {
  const error = functions?.gatherError;
  return error?.known ? [{ fact: `oc adm must-gather: ${error.value}`, source: error.source }] : [];
}
