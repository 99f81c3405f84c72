import { setImmediate } from 'node:timers/promises';
import { clientSigner, servingSigner } from '../../domain/cluster/kubelet/names.ts';
import { staleCsrAfterMs } from '../../domain/runbooks/node-certificates/pending.ts';
import type { KubeletCsr } from '../../domain/runbooks/node-certificates/predicate.ts';
import { sleep } from '../../lib/wait.ts';
import { readAlternativeNames } from '../cluster/control-plane/parse/certificates.ts';
import { parseCsr } from '../cluster/control-plane/parse/objects.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import type { CsrObject } from '../connections/objects/objects.ts';
import { pagesOfCsrs } from '../connections/objects/reads.ts';
import { apiNow, retryWithBackoff } from './query-node.ts';

export function parseKubeletCsr(object: CsrObject): KubeletCsr {
  const csr = parseCsr(object);
  const names = csr.hasSubjectAlternativeNames
    ? readAlternativeNames(object.spec?.request ?? '')
    : { dnsNames: [], addresses: [], others: 0 };
  return { ...csr, names };
}

/**
 * Lists the CSRs that a kubelet may still be waiting for. After a day most are too old and are skipped unparsed,
 * because parsing thousands takes seconds. Heartbeats and other work run in between.
 */
export async function kubeletCsrs(api: Kubernetes, parse = parseKubeletCsr): Promise<KubeletCsr[]> {
  const found: KubeletCsr[] = [];
  for await (const page of pagesOfCsrs(api)) {
    const oldest = apiNow(api) - staleCsrAfterMs;
    for (const [index, object] of page.entries()) {
      if (index % 50 === 49) await setImmediate();
      if (!isKubeletCsr(object) || Date.parse(object.metadata?.creationTimestamp ?? '') < oldest) continue;
      found.push(parse(object));
    }
  }
  return found;
}

function isKubeletCsr({ spec }: CsrObject): boolean {
  return spec?.signerName === clientSigner || spec?.signerName === servingSigner;
}

/** Lists the CSRs of a set of nodes, shared by all callers that wait for one of them. */
export interface CsrPoller {
  /** Returns a list that started after this call. Concurrent callers share the result. */
  fresh(): Promise<KubeletCsr[]>;
}

const SHORTEST_PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 20_000;
/** Limits cpr's list calls to a tenth of the API server's time, even with thousands of CSRs. */
const PAUSE_PER_LIST = 9;

function pauseAfter(responseTimeMs: number): number {
  return Math.min(LONGEST_PAUSE_MS, Math.max(SHORTEST_PAUSE_MS, PAUSE_PER_LIST * responseTimeMs));
}

export function createCsrPoller(
  commonNames: ReadonlySet<string>,
  { api, signal }: { api: Kubernetes; signal: AbortSignal },
): CsrPoller {
  let parsed = new Map<string, KubeletCsr>();
  let last = Promise.resolve();
  let next: Promise<KubeletCsr[]> | undefined;

  let responseTimeMs = 0;
  const timed: Kubernetes = {
    ...api,
    async get<T>(...call: Parameters<Kubernetes['get']>) {
      const startedAt = performance.now();
      const response = await api.get<T>(...call);
      responseTimeMs += performance.now() - startedAt;
      return response;
    },
  };

  async function list(): Promise<KubeletCsr[]> {
    responseTimeMs = 0;
    const now = new Map<string, KubeletCsr>();
    // Unchanged CSRs are not parsed again.
    const parse = (object: CsrObject) => {
      const key = `${object.metadata?.uid} ${object.metadata?.resourceVersion}`;
      const request = parsed.get(key) ?? parseKubeletCsr(object);
      now.set(key, request);
      return request;
    };
    const all = await kubeletCsrs(timed, parse);
    parsed = now;
    return all.filter(({ commonName }) => commonNames.has(commonName));
  }

  async function listInTurn(): Promise<KubeletCsr[]> {
    await last;
    next = undefined;
    const response = retryWithBackoff(signal, list);
    last = response.then(() => sleep(pauseAfter(responseTimeMs), signal)).catch(() => {});
    return response;
  }

  return { fresh: () => (next ??= listInTurn()) };
}
