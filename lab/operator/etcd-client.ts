import { request } from 'node:https';
import { messageOf } from '../../domain/text.ts';
import { retry, sleep, sleepUnlessAborted } from '../../lib/wait.ts';
import { responseMessage } from '../cluster/api/client.ts';
import { hasStarted, type Member, type MemberHealth } from './rules/types.ts';

/** etcd's CA and a client certificate, in PEM. */
export interface EtcdCredential {
  ca: string;
  cert: string;
  key: string;
}

/** The etcd API calls that the operator uses, through the JSON gateway. Errors carry etcd's messages. */
export interface EtcdClient {
  /** Linearizable: fails without a quorum. */
  members(): Promise<Member[]>;
  /** Checks the members sequentially, waiting up to 30 s for each. */
  health(members: readonly Member[]): Promise<MemberHealth[]>;
  addLearner(peerUrl: string): Promise<void>;
  promote(id: string): Promise<void>;
  remove(id: string): Promise<void>;
}

/** The real operator's read timeout. */
const READ_TIMEOUT_MS = 30_000;
const CALL_TIMEOUT_MS = 5_000;

interface RawMember {
  /** Decimal string, because the gateway encodes 64-bit numbers as text. */
  ID: string;
  name?: string;
  peerURLs?: string[];
  clientURLs?: string[];
  isLearner?: boolean;
}

const REFRESH_MS = 60_000;
const RETRY_MS = 3_000;

/** Tries the client URLs in `endpoints` in order until one responds. Retries reads for up to `readTimeoutMs`. */
export function openEtcd(
  credential: EtcdCredential,
  endpoints: () => readonly string[],
  readTimeoutMs = READ_TIMEOUT_MS,
): EtcdClient {
  const any = async <T>(path: string, body: object): Promise<T> => {
    let last: unknown = new Error('no etcd endpoint is known');
    for (const endpoint of endpoints()) {
      try {
        return (await call(credential, endpoint, path, body, CALL_TIMEOUT_MS)) as T;
      } catch (error) {
        if (error instanceof EtcdError) throw error;
        last = error;
      }
    }
    throw last;
  };
  const list = () => any<{ members?: RawMember[] }>('/v3/cluster/member/list', { linearizable: true });
  return {
    members: () =>
      retry(async () => ((await list()).members ?? []).map(readMember), {
        when: (error) => !(error instanceof EtcdError),
        timeoutMs: readTimeoutMs,
        everyMs: 1000,
      }),
    health: async (members) => {
      const results: MemberHealth[] = [];
      for (const member of members) results.push(await healthOf(credential, member));
      return results;
    },
    addLearner: (peerUrl) => any('/v3/cluster/member/add', { peerURLs: [peerUrl], isLearner: true }),
    promote: (id) => any('/v3/cluster/member/promote', { ID: id }),
    remove: (id) => any('/v3/cluster/member/remove', { ID: id }),
  };
}

/** etcd rejected the request, and another endpoint would too. */
export class EtcdError extends Error {}

function readMember(raw: RawMember): Member {
  return {
    id: raw.ID,
    name: raw.name ?? '',
    peerUrls: raw.peerURLs ?? [],
    clientUrls: raw.clientURLs ?? [],
    learner: raw.isLearner ?? false,
  };
}

/** Like a gRPC client, retries until the timeout, even after a refused connection. */
async function healthOf(credential: EtcdCredential, member: Member): Promise<MemberHealth> {
  const [endpoint] = member.clientUrls;
  if (!hasStarted(member) || endpoint === undefined) return { member, healthy: false };
  const started = performance.now();
  const body = { key: Buffer.from('health').toString('base64'), serializable: member.learner };
  for (let error = ''; ; await sleep(1000)) {
    const left = READ_TIMEOUT_MS - (performance.now() - started);
    if (left <= 0) return { member, healthy: false, error: `health check failed: ${error || 'timed out'}` };
    try {
      await call(credential, endpoint, '/v3/kv/range', body, left);
      return { member, healthy: true, took: `${(performance.now() - started).toFixed(6)}ms` };
    } catch (problem) {
      error = messageOf(problem);
    }
  }
}

function call(
  { ca, cert, key }: EtcdCredential,
  endpoint: string,
  path: string,
  body: object,
  timeout: number,
): Promise<unknown> {
  const { hostname: host, port } = new URL(endpoint);
  return new Promise((resolve, reject) => {
    const out = request({ method: 'POST', host, port, path, ca, cert, key, agent: false }, (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('error', reject);
      response.on('end', () => {
        const text = Buffer.concat(chunks).toString('utf8');
        if (response.statusCode === 200) resolve(JSON.parse(text));
        else reject(errorOf(response.statusCode ?? 0, text));
      });
    });
    // Times out the whole request. The socket timeout resets with every byte.
    const timer = setTimeout(() => out.destroy(new Error('context deadline exceeded')), timeout);
    out.on('close', () => clearTimeout(timer));
    out.on('error', reject);
    out.end(JSON.stringify(body));
  });
}

/** If a member is unavailable (no leader, shutting down) or a learner, another may respond. Other errors are final. */
function errorOf(status: number, text: string): Error {
  const message = responseMessage(text);
  const isRetryable = status === 503 || status === 504 || message.includes('rpc not supported for learner');
  return isRetryable ? new Error(message) : new EtcdError(message);
}

/** Member health for the quorum guard and the conditions. Up to 60 s stale, or 90 s with a dead member. */
export interface MemberCache {
  /** Undefined during a refresh, when the real operator would block on a lock. */
  now(): readonly MemberHealth[] | string | undefined;
  /** Refreshes the cache periodically, once `isKnown` reports that the members' addresses are known. */
  run(signal: AbortSignal, isKnown: () => boolean): Promise<void>;
}

/** Retries sooner if listing the members fails. */
export function memberCache(etcd: EtcdClient, lagFactor = () => 1): MemberCache {
  let cached: readonly MemberHealth[] | string | undefined;
  const fetchHealth = async (): Promise<readonly MemberHealth[] | string> => {
    try {
      return await etcd.health(await etcd.members());
    } catch (error) {
      return messageOf(error);
    }
  };
  return {
    now: () => cached,
    async run(signal, isKnown) {
      while (!signal.aborted) {
        cached = undefined;
        if (isKnown()) cached = await fetchHealth();
        await sleepUnlessAborted(Array.isArray(cached) ? REFRESH_MS * lagFactor() : RETRY_MS, signal);
      }
    },
  };
}
