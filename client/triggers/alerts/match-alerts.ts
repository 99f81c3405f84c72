import type { ClusterConfig } from '../../../worker/config/inventory.ts';

export interface Alert {
  status: 'firing' | 'resolved';
  labels: Record<string, string>;
}

interface MatchedAlerts {
  /** Alert names by cluster. */
  clusters: Map<string, Record<Alert['status'], string[]>>;
  /** Alerts that match no cluster or several clusters, with the reason. */
  ignored: { alert: string; because: string }[];
}

/** An alert matches a cluster if it has all of the cluster's `alerts` labels. Ambiguous alerts are ignored. */
export function matchAlerts(
  alerts: readonly Alert[],
  configured: Record<string, Pick<ClusterConfig, 'alerts'>>,
): MatchedAlerts {
  const clusters: MatchedAlerts['clusters'] = new Map();
  const ignored: MatchedAlerts['ignored'] = [];
  for (const { status, labels } of alerts) {
    const alert = (labels['alertname'] ?? 'an unnamed alert').slice(0, 200);
    const matching = Object.keys(configured).filter((name) =>
      matchesLabels(labels, configured[name]?.alerts),
    );
    const [cluster] = matching;
    if (cluster === undefined || matching.length > 1) {
      const because =
        cluster === undefined
          ? 'it does not match the `alerts` labels of any cluster'
          : `its labels match ${matching.join(' and ')}`;
      ignored.push({ alert, because });
      continue;
    }
    const names = clusters.get(cluster) ?? { firing: [], resolved: [] };
    if (!names[status].includes(alert)) names[status].push(alert);
    clusters.set(cluster, names);
  }
  return { clusters, ignored };
}

function matchesLabels(labels: Record<string, string>, wanted: Record<string, string> | undefined): boolean {
  const pairs = Object.entries(wanted ?? {});
  return (
    pairs.length > 0 && pairs.every(([name, value]) => Object.hasOwn(labels, name) && labels[name] === value)
  );
}
