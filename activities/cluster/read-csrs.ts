import { nodeCommonName } from '../../domain/cluster/kubelet/names.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import * as reads from '../connections/objects/reads.ts';
import { type ApiSession, read, readUnlessBrief } from './api-session.ts';
import { parseCsrs, parsePendingCsrs } from './parse-objects.ts';
import { mapReading } from './readings.ts';

type CsrReadings = Pick<Observation, 'csrs' | 'otherCsrs' | 'waitingRequests' | 'otherWaiting'>;
/** A cluster that was powered off for weeks has thousands, and the entire observation is stored. */
const MAX_PENDING = 200;

/** Reads the masters' CSRs in any state, because a plan needs them, and the pending CSRs of all nodes. */
export async function readCsrs(session: ApiSession, masters: string[]): Promise<CsrReadings> {
  const source = 'GET certificatesigningrequests';
  const [all, pending] = await Promise.all([
    readUnlessBrief(session, source, async (api) => parseCsrs(await reads.listClientCsrs(api))),
    read(session, source, async (api) => parsePendingCsrs(await reads.listCsrsAsTable(api))),
  ]);
  const more = (valueOf(pending)?.length ?? 0) - MAX_PENDING;
  const readings: CsrReadings = {
    csrs: all,
    waitingRequests: mapReading(pending, (list) => list.slice(0, MAX_PENDING)),
    ...(more > 0 ? { otherWaiting: more } : {}),
  };
  if (!all.known) return readings;
  const names = masters.map(nodeCommonName);
  const own = all.value.filter(({ commonName }) => names.includes(commonName));
  return { ...readings, csrs: { ...all, value: own }, otherCsrs: all.value.length - own.length };
}
