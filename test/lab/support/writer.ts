import assert from 'node:assert/strict';
import { request } from 'node:https';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { etcdCredential } from '../../../lab/cluster/node-files/paths.ts';
import type { Lab } from '../../../lab/lab.ts';

/** The writes that an etcd client attempted, and their outcomes. */
export interface WriterRecord {
  acknowledged: number;
  failed: string[];
  /** Acknowledged, but missing or changed when read back. */
  lost: string[];
  /** In the order of their acknowledgment. */
  writes: Write[];
}

export interface Write {
  key: string;
  member: string;
  /** When it was sent and acknowledged, in ms. */
  sentAt: number;
  at: number;
  revision: number;
  clusterId: string;
  /** On kubeadm, false for a cluster that has started empty, which can have the ID of the real one. */
  hasData: boolean;
}

export interface Writer {
  /** Grows until the writer stops. */
  writes: readonly Write[];
  /** Stops writing and reads back every acknowledged write. */
  finish(): Promise<WriterRecord>;
  /** Stops the writer in a test that fails before `finish`. */
  stop(): void;
}

const PAUSE_MS = 100;
/** The gateway ports. The second applies if etcd serves HTTP separately from gRPC, as with OpenShift's flags. */
const PORTS = [2379, 2381];
export const WRITER_KEYS = '/control-plane-recovery-test/writer/';
const hasKubeadmConfig = {
  key: base64('/registry/configmaps/kube-system/kubeadm-config'),
  target: 'VERSION',
  result: 'GREATER',
  version: 0,
};

/** Continuously writes numbered keys through each member's gateway. A hung member does not delay the others. */
export async function startWriter(lab: Lab): Promise<Writer> {
  const post = await etcdClient(lab);
  // Its own keys, because a slow member may still be deleting those of the previous writer.
  const prefix = `${WRITER_KEYS}${crypto.randomUUID()}/`;
  const failed: string[] = [];
  const writes: Write[] = [];
  const stop = new AbortController();
  let count = 0;
  async function writeTo(member: string): Promise<void> {
    const [key, sentAt] = [`${prefix}${String(count++).padStart(6, '0')}`, Date.now()];
    const put = [{ requestPut: { key: base64(key), value: base64(`${sentAt}`) } }];
    try {
      const transaction = { compare: [hasKubeadmConfig], success: put, failure: put };
      const { header, succeeded: hasData = false } = await post(member, '/v3/kv/txn', transaction);
      const { revision, cluster_id: clusterId } = header;
      writes.push({ key, member, sentAt, at: Date.now(), revision: Number(revision), clusterId, hasData });
    } catch (error) {
      failed.push(`${key} to ${member}: ${String(error)}`);
    }
  }
  const loops = lab.masters.map(async (member) => {
    while (!stop.signal.aborted) {
      await writeTo(member);
      await sleep(PAUSE_MS * lab.masters.length);
    }
  });
  return {
    writes,
    stop: () => stop.abort(),
    finish: async () => {
      stop.abort();
      await Promise.all(loops);
      const range = { key: base64(prefix), range_end: base64(`${prefix.slice(0, -1)}0`) };
      const onAny = (path: string) => Promise.any(lab.masters.map((member) => post(member, path, range)));
      const result = await onAny('/v3/kv/range');
      const stored = new Map(
        ((result.kvs ?? []) as KeyValue[]).map(({ key, value }) => [fromBase64(key), fromBase64(value)]),
      );
      await onAny('/v3/kv/deleterange');
      const lost = writes.filter(({ key, sentAt }) => stored.get(key) !== `${sentAt}`).map(({ key }) => key);
      return { acknowledged: writes.length, failed, lost, writes };
    },
  };
}

/** An election and a timed-out request take about 10 s. Restarting a member without quorum takes over a minute. */
const QUORUM_LOST_MS = 30_000;

/** No acknowledged write was lost, and etcd kept its quorum. */
export function assertWritesKept(
  t: TestContext,
  { acknowledged, failed, lost, writes }: WriterRecord,
  { mayLoseQuorum = false } = {},
): void {
  const gap = Math.max(0, ...writes.slice(1).map(({ at }, index) => at - writes[index]!.at));
  t.diagnostic(`${acknowledged} writes acknowledged, at most ${gap} ms apart, ${failed.length} failed`);
  assert.deepEqual(lost, [], 'no acknowledged write is lost');
  if (!mayLoseQuorum) assert.ok(gap < QUORUM_LOST_MS, `etcd accepted no write for ${gap} ms`);
  assert.ok(acknowledged > 50, `only ${acknowledged} writes were acknowledged, too few to detect a problem`);
}

interface KeyValue {
  key: string;
  value: string;
}

type Post = (
  member: string | undefined,
  path: string,
  body: object,
) => Promise<{ kvs?: unknown; succeeded?: boolean; header: { revision: string; cluster_id: string } }>;

export async function etcdClient(lab: Lab): Promise<Post> {
  const [ca, cert, key] = await credentialOf(lab);
  const postTo =
    (port: number): Post =>
    (member = 'master-0', path, body) =>
      new Promise((resolve, reject) => {
        const options = {
          method: 'POST',
          path,
          host: lab.address(member),
          port,
          ca,
          cert,
          key,
          timeout: 5000,
        };
        const call = request(options, (response) => {
          const chunks: Buffer[] = [];
          response.on('data', (chunk: Buffer) => chunks.push(chunk));
          response.on('error', reject);
          response.on('end', () => {
            const text = Buffer.concat(chunks).toString('utf8');
            if (response.statusCode === 200) resolve(JSON.parse(text));
            else reject(new Error(`${response.statusCode}: ${text}`));
          });
        });
        call.on('timeout', () => call.destroy(new Error('no response within 5 s')));
        call.on('error', reject);
        call.end(JSON.stringify(body));
      });
  const range = { key: base64(WRITER_KEYS) };
  const probes = PORTS.flatMap((port) =>
    lab.masters.map((member) => postTo(port)(member, '/v3/kv/range', range).then(() => postTo(port))),
  );
  return Promise.any(probes);
}

/** On kubeadm, uses the lab's own copy, which stays valid when the certificates on the nodes expire. */
async function credentialOf(lab: Lab): Promise<string[]> {
  if (lab.platform === 'kubeadm')
    return ['etcd-signer.crt', 'etcd-client.crt', 'etcd-client.key'].map((file) => lab.pki.read(file));
  const { ca, cert, key } = etcdCredential('master-0');
  return Promise.all([ca, cert, key].map(async (path) => (await lab.sh('master-0', ['cat', path])).stdout));
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

function fromBase64(text: string): string {
  return Buffer.from(text, 'base64').toString('utf8');
}
