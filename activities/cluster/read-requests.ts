import { nodeCommonName } from '../../domain/cluster/kubelet/names.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import * as reads from '../connections/objects/reads.ts';
import { type ApiLook, read, readUnlessBrief } from './api-look.ts';
import { parseCsrs, parseWaiting } from './parse-objects.ts';
import { mapReading } from './readings.ts';

type Requests = Pick<Observation, 'csrs' | 'otherCsrs' | 'waitingRequests' | 'otherWaiting'>;
/** A cluster that was powered off for weeks has thousands, and the entire observation is stored. */
const MOST_WAITING = 200;

/** Reads the masters' CSRs in any state, because a plan needs them, and the pending CSRs of all nodes. */
export async function readRequests(look: ApiLook, masters: string[]): Promise<Requests> {
  const source = 'GET certificatesigningrequests';
  const [all, waiting] = await Promise.all([
    readUnlessBrief(look, source, async (api) => parseCsrs(await reads.listClientCsrs(api))),
    read(look, source, async (api) => parseWaiting(await reads.listCsrsBriefly(api))),
  ]);
  const more = (valueOf(waiting)?.length ?? 0) - MOST_WAITING;
  const seen: Requests = {
    csrs: all,
    waitingRequests: mapReading(waiting, (list) => list.slice(0, MOST_WAITING)),
    ...(more > 0 ? { otherWaiting: more } : {}),
  };
  if (!all.known) return seen;
  const names = masters.map(nodeCommonName);
  const own = all.value.filter(({ commonName }) => names.includes(commonName));
  return { ...seen, csrs: { ...all, value: own }, otherCsrs: all.value.length - own.length };
}
