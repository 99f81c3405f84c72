import { setImmediate } from 'node:timers/promises';
import { clientSigner, servingSigner } from '../../domain/cluster/kubelet/names.ts';
import { remnantAfterMs } from '../../domain/node-certificates/awaited.ts';
import type { KubeletRequest } from '../../domain/node-certificates/predicate.ts';
import { readAlternativeNames } from '../cluster/parse-certificates.ts';
import { parseCsr } from '../cluster/parse-objects.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import type { CsrObject } from '../connections/objects/objects.ts';
import { pagesOfCsrs } from '../connections/objects/reads.ts';
import { pause } from '../heartbeat.ts';
import { patiently } from './patiently.ts';

export function parseKubeletRequest(object: CsrObject): KubeletRequest {
  const csr = parseCsr(object);
  const names = csr.hasSubjectAlternativeNames
    ? readAlternativeNames(object.spec?.request ?? '')
    : { dnsNames: [], addresses: [], others: 0 };
  return { ...csr, names };
}

/**
 * Yields the CSRs that a kubelet may still be waiting for. After a day most are too old and are skipped unparsed,
 * because parsing thousands takes seconds. Heartbeats and other work run in between.
 */
export async function* kubeletRequests(
  api: Kubernetes,
  parse: (object: CsrObject) => KubeletRequest | undefined = parseKubeletRequest,
): AsyncGenerator<KubeletRequest> {
  for await (const page of pagesOfCsrs(api)) {
    const oldest = Date.now() + api.clockOffsetMs() - remnantAfterMs;
    for (const [index, object] of page.entries()) {
      if (index % 50 === 49) await setImmediate();
      if (!isKubelets(object) || Date.parse(object.metadata?.creationTimestamp ?? '') < oldest) continue;
      const request = parse(object);
      if (request) yield request;
    }
  }
}

function isKubelets({ spec }: CsrObject): boolean {
  return spec?.signerName === clientSigner || spec?.signerName === servingSigner;
}

/** Lists the CSRs of a set of nodes, shared by all callers that wait for one of them. */
export interface RequestList {
  /** Returns a list that started after this call. Concurrent callers share the result. */
  fresh(): Promise<KubeletRequest[]>;
}

const SHORTEST_PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 20_000;
/** Limits cpr's list calls to a tenth of the API server's time, even with thousands of CSRs. */
const PAUSE_PER_LIST = 9;

function pauseAfter(answeredInMs: number): number {
  return Math.min(LONGEST_PAUSE_MS, Math.max(SHORTEST_PAUSE_MS, PAUSE_PER_LIST * answeredInMs));
}

export function listRequestsOf(
  commonNames: ReadonlySet<string>,
  { api, signal }: { api: Kubernetes; signal: AbortSignal },
): RequestList {
  let parsed = new Map<string, KubeletRequest>();
  let last = Promise.resolve();
  let next: Promise<KubeletRequest[]> | undefined;

  let answeredInMs = 0;
  const timed: Kubernetes = {
    ...api,
    async get<T>(...call: Parameters<Kubernetes['get']>) {
      const began = performance.now();
      const answer = await api.get<T>(...call);
      answeredInMs += performance.now() - began;
      return answer;
    },
  };

  async function list(): Promise<KubeletRequest[]> {
    answeredInMs = 0;
    const now = new Map<string, KubeletRequest>();
    // Unchanged CSRs are not parsed again.
    const parse = (object: CsrObject) => {
      const key = `${object.metadata?.uid} ${object.metadata?.resourceVersion}`;
      const request = parsed.get(key) ?? parseKubeletRequest(object);
      now.set(key, request);
      return request;
    };
    const found: KubeletRequest[] = [];
    for await (const request of kubeletRequests(timed, parse))
      if (commonNames.has(request.commonName)) found.push(request);
    parsed = now;
    return found;
  }

  async function listInTurn(): Promise<KubeletRequest[]> {
    await last;
    next = undefined;
    const answer = patiently(signal, list);
    last = answer.then(() => pause(pauseAfter(answeredInMs), signal)).catch(() => {});
    return answer;
  }

  return { fresh: () => (next ??= listInTurn()) };
}
