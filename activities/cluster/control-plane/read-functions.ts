import type { ControlPlaneFunctions, LeaderLease } from '../../../domain/cluster/functions.ts';
import { componentOfPod } from '../../../domain/cluster/host/programs.ts';
import type { Health, MirrorPod } from '../../../domain/cluster/observation.ts';
import { type Reading, unknown, valueOf } from '../../../domain/cluster/reading.ts';
import type { Layout } from '../../../domain/platform/platform.ts';
import { messageOf } from '../../common/failure.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import * as reads from '../../connections/objects/reads.ts';
import { type ApiSession, read, readUnlessBrief } from './api-session.ts';
import { parseUnavailableApis, parseWarningEvents } from './parse/functions.ts';
import { parseSigner } from './parse/objects.ts';

const EVENT_WINDOW_MS = 5 * 60_000;

export async function readFunctions(
  session: ApiSession,
  { schedulerNamespace }: Layout,
): Promise<ControlPlaneFunctions> {
  const [scheduler, unavailableApis, events] = await Promise.all([
    read(session, 'GET leases/kube-scheduler', (api) => readSchedulerLease(api, schedulerNamespace)),
    read(session, 'GET apiservices', async (api) => parseUnavailableApis(await reads.listApiServices(api))),
    readUnlessBrief(session, 'GET events', async (api) =>
      parseWarningEvents(
        await reads.listWarningEvents(api),
        Date.now() + api.clockOffsetMs() - EVENT_WINDOW_MS,
      ),
    ),
  ]);
  return { scheduler, unavailableApis, events };
}

/** A scheduler that no operator has configured keeps its Lease in kube-system. */
async function readSchedulerLease(api: Kubernetes, namespace: string): Promise<LeaderLease> {
  const lease =
    (await reads.readLease(api, namespace, 'kube-scheduler')) ??
    (await reads.readLease(api, 'kube-system', 'kube-scheduler'));
  // Leader election may be turned off.
  if (!lease) throw new Error('the Lease does not exist');
  const { alive: _, ...leader } = parseSigner(lease, 0);
  return leader;
}

/** The API server proxies a log request to the kubelet, so one byte of a log tests that connection in full. */
export function readPodLogAccess(
  session: ApiSession,
  node: string,
  mirrorPods: Reading<MirrorPod[]>,
): Promise<Reading<Health>> {
  const source = `GET pods/log on ${node}`;
  const pod = valueOf(mirrorPods)?.find(({ name }) => componentOfPod(name, node) === 'kube-scheduler');
  if (!pod?.ready) return Promise.resolve(unknown(`no scheduler pod is ready on ${node}`, source));
  return read(session, source, (api) =>
    reads.readFirstLogByte(api, pod, 'kube-scheduler').then(
      () => ({ healthy: true, detail: 'ok' }),
      (error: unknown) => {
        const [, detail] = proxyError.exec(messageOf(error)) ?? [];
        if (detail === undefined) throw error;
        return { healthy: false, detail };
      },
    ),
  );
}

/**
 * Matches the errors of a log request that come from the API server itself, or from a kubelet that rejected the API
 * server. It does not match if the API server rejected cpr.
 */
const proxyError = /\/log: (?:500|401(?! Unauthorized$)|403(?= Forbidden \(user=)) (.*)/;
