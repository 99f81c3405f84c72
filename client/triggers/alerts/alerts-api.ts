import { z } from 'zod';
import { shortListOf } from '../../../domain/text.ts';
import type { ClusterConfig } from '../../../worker/config/inventory.ts';
import { describeNoWorker, noWorkerData } from '../../render/no-worker.ts';
import type { Api, ApiDependencies, ApiRequest, ApiResponse, Problem } from '../api.ts';
import { defaultErrorResponse, firstValidationError } from '../refuse.ts';

/** The fields used from an Alertmanager webhook payload, version 4. Other fields are allowed. */
const notification = z.object({
  version: z.literal('4'),
  alerts: z.array(
    z.object({ status: z.enum(['firing', 'resolved']), labels: z.record(z.string(), z.string()) }),
  ),
});

/** Alertmanager retries a notification only after a 5xx response. */
const retryable: readonly Problem[] = ['TooSlow', 'TooMany', 'Unavailable'];

/**
 * The Alertmanager webhook. An alert does not identify the fault, so it only requests a health check, which proposes
 * the recovery. The response is sent once Temporal has the check; after that, nothing depends on this server.
 */
export const alertsApi: Api = {
  owns: (path) => /^\/v1\/alerts\/?$/.test(path),
  handle: receive,
  refuse,
};

function refuse(problem: Problem, sentence: string): ApiResponse {
  const refused = defaultErrorResponse(problem, sentence);
  return retryable.includes(problem) ? { ...refused, status: 503 } : refused;
}

async function receive(
  { method, body, caller }: ApiRequest,
  { clusters, connect }: ApiDependencies,
): Promise<ApiResponse> {
  if (method !== 'POST')
    return { ...refuse('WrongMethod', 'Alerts must be sent with POST.'), headers: { allow: 'POST' } };
  const read = notification.safeParse(body);
  if (!read.success)
    return refuse(
      'BadRequest',
      `Not a valid Alertmanager webhook payload (version 4): ${firstValidationError(read.error)}.`,
    );
  const { clusters: called, ignored } = matchAlerts(read.data.alerts, clusters);
  const results = await Promise.all(
    [...called].map(async ([cluster, { firing, resolved }]) => {
      const gateway = await connect();
      if (resolved.length > 0) await gateway.notifyAlertsResolved(cluster, resolved);
      if (firing.length === 0) return `${shortListOf(resolved)} on ${cluster}: resolved`;
      const { started } = await gateway.requestHealthCheck(cluster, caller, firing);
      const result = started ? 'health check requested' : 'the pending health check will recheck the cluster';
      return `${shortListOf(firing)} on ${cluster}: ${result}`;
    }),
  );
  // Check the workers last, so that this cannot delay a health check.
  const missing = called.size > 0 ? await (await connect()).missingWorkers([...called.keys()]) : undefined;
  const noWorker = missing && describeNoWorker(missing);
  const sentences = [
    ...(noWorker ? [`${noWorker.what}, so health checks wait until one starts`] : []),
    ...results,
    ...new Set(ignored.map(({ alert, because }) => `${alert} was ignored: ${because}`)),
  ];
  const sentence = `${sentences.slice(0, 20).join('. ') || 'The request contained no alerts'}.`;
  const counts = { clusters: [...called.keys()], ignored: ignored.length };
  return {
    status: 200,
    body: { sentence, ...counts, ...(missing && noWorkerData(missing)) },
    log: { isWarning: noWorker !== undefined },
  };
}

interface Alert {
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
function matchAlerts(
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
