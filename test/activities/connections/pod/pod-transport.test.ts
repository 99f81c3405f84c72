import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterConnection } from '../../../../activities/connections/cluster.ts';
import { approvedOnly, type NodeTransport } from '../../../../activities/connections/node/transport.ts';
import { createPodTransport } from '../../../../activities/connections/pod/pod-transport.ts';
import type { ActivityErrorType } from '../../../../domain/run/error-types.ts';
import { fails } from '../../support/failures.ts';
import { fakeApi, type FakeApi, type FakeCall, type FakeResponse, refused } from '../../support/fakes/api.ts';
import { execInShell, refuseExec } from '../../support/fakes/exec.ts';
import { clusterWith, fakeNode } from '../../support/fakes/node.ts';
import * as output from '../../support/script-output.ts';

const digest = `sha256:${'0a'.repeat(32)}`;
const image = `quay.io/release/etcd@${digest}`;
const pods = '/api/v1/namespaces/control-plane-recovery-nodes/pods';
const secret = 'a-token-that-must-not-appear-in-a-pod';
const call = { ...output.call, input: secret };
const nonce = `nonce=$(sed -n "/^CPR_NONCE=/{s/^CPR_NONCE='\\(.*\\)'$/\\1/p;q}")`;
const { begin, result } = output;
const base64 = (text: string) => Buffer.from(text).toString('base64');

const onlyTags = ({ path }: FakeCall) =>
  path.includes('openshift-etcd')
    ? { body: { items: [{ spec: { containers: [{ name: 'etcd', image: 'quay.io/etcd:latest' }] } }] } }
    : undefined;

const podOf = (name: string, phase: string, minutesOld: number) => ({
  metadata: { name, creationTimestamp: new Date(Date.now() - minutesOld * 60_000).toISOString() },
  status: { phase },
});

const noPods = ({ method, path }: FakeCall) =>
  method === 'POST' && path === pods ? refused(403, 'pods is forbidden') : undefined;

const sends = (bytes: number) =>
  [
    nonce,
    begin,
    `printf '@@cpr-stream run-1 back-up-kubelet %s ${bytes}\\n' "$nonce"`,
    'head -c 300000 /dev/zero; echo',
    result('ok'),
  ].join('\n');

interface Kubelet {
  transport: NodeTransport;
  api: FakeApi;
  /** Names of the existing pods. */
  existing: () => string[];
  connection: ClusterConnection;
  /** The full specs of all pods that were created. */
  made: () => Record<string, unknown>[];
}

/** A fake API server whose pods start immediately; `upgrade` handles an exec. */
async function kubelet(
  t: TestContext,
  upgrade: string | ((request: IncomingMessage, socket: Duplex) => void),
  {
    left = [] as object[],
    losesPost = false,
    change = (_call: FakeCall): FakeResponse | undefined => undefined,
  } = {},
): Promise<Kubelet> {
  const existing = new Map<string, object>();
  for (const pod of left) existing.set((pod as { metadata: { name: string } }).metadata.name, pod);
  const answer = (request: FakeCall): FakeResponse => {
    const { method, path, body } = request;
    const changed = change(request);
    if (changed !== undefined) return changed;
    if (path === '/version') return { body: { gitVersion: 'v1.34.4' } };
    if (path === '/api/v1/namespaces/openshift-etcd/pods')
      return { body: { items: [etcdPod('master-0'), etcdPod('master-1')] } };
    if (path === pods && method === 'GET') return { body: { items: [...existing.values()] } };
    if (path === pods) {
      const pod = body as { metadata: { name: string } };
      existing.set(pod.metadata.name, { ...pod, status: { phase: 'Running' } });
      return losesPost ? 'cut' : { status: 201, body: pod };
    }
    const name = path.slice(pods.length + 1);
    if (!path.startsWith(`${pods}/`) || !existing.has(name)) return refused(404, 'not found');
    const pod = existing.get(name);
    if (method === 'DELETE') existing.delete(name);
    return { body: pod };
  };
  const api = await fakeApi(t, answer, {
    upgrade: typeof upgrade === 'string' ? execInShell(upgrade) : upgrade,
  });
  // Each test needs its own address, because all transports to a master share pods.
  const connection = { ...clusterWith('master-1', api.kubeconfig), nodeAccess: 'pod' as const };
  return {
    transport: createPodTransport(connection, 50),
    api,
    connection,
    existing: () => [...existing.keys()],
    made: () =>
      api.calls.flatMap(({ method, path, body }) =>
        method === 'POST' && path === pods ? [body as Record<string, unknown>] : [],
      ),
  };
}

function etcdPod(nodeName: string): object {
  return {
    spec: {
      nodeName,
      containers: [
        { name: 'etcdctl', image: 'x' },
        { name: 'etcd', image },
      ],
    },
  };
}

async function until(holds: () => boolean): Promise<void> {
  const deadline = AbortSignal.timeout(30_000);
  while (!holds()) await sleep(20, undefined, { signal: deadline });
}

describe('the pod transport', { concurrency: 4 }, () => {
  it('kills a hung script and reports an unknown outcome', async (t) => {
    const { transport } = await kubelet(t, [nonce, begin, 'exec sleep 60'].join('\n'));
    // Long enough for the script to start on a busy machine; an earlier timeout counts as unreachable.
    await assert.rejects(transport.run({ ...call, timeoutMs: 4_000 }), fails('OutcomeUnknown'));
  });

  it('returns the script result, then deletes the pod', async (t) => {
    const shell = [nonce, 'echo hello', begin, result(`ok ${base64('a=x\0')}`)].join('\n');
    const { transport, existing } = await kubelet(t, shell);
    assert.deepEqual({ ...(await transport.run(call)) }, { a: 'x' });
    await until(() => existing().length === 0);
  });

  it('runs a real script to completion although stdin stays open', async (t) => {
    const node = fakeNode(t);
    node.write('var/lib/kubelet/pki/kubelet-client-current.pem', 'not a certificate');
    const { transport } = await kubelet(
      t,
      `export CPR_ROOT='${node.root}' CPR_BIN='${node.root}/bin'; exec /bin/bash -s`,
    );
    const values = await transport.run(call);
    assert.match(values['path'] ?? Object.values(values).join(), /kubelet-recovery\/run-1/);
    assert.match(node.read('var/lib/kubelet-recovery/run-1/manifest.sha256'), /kubeconfig/);
  });

  it('binds the pod to the master, uses a cluster image pinned by digest, and includes no secrets', async (t) => {
    const { transport, made } = await kubelet(t, [nonce, begin, result('ok')].join('\n'));
    await transport.run(call);
    // Only the fields that this test checks.
    const [pod] = made() as unknown as {
      spec: Record<string, unknown> & { containers: Record<string, unknown>[] };
    }[];
    assert.equal(pod?.spec['nodeName'], 'master-1');
    assert.equal(pod?.spec['activeDeadlineSeconds'], 900);
    assert.equal(pod?.spec['automountServiceAccountToken'], false);
    assert.equal(pod?.spec.containers[0]?.['image'], image);
    const text = JSON.stringify(pod);
    assert.ok(!text.includes(secret) && !text.includes(base64(secret)) && !text.includes('kubelet-recovery'));
  });

  it('uses the image from the inventory if one is set', async (t) => {
    const { connection, made } = await kubelet(t, [nonce, begin, result('ok')].join('\n'));
    const own = `registry.example/tools@${digest}`;
    await createPodTransport({ ...connection, nodePod: { image: own } }, 50).run(call);
    assert.match(JSON.stringify(made()), new RegExp(own));
  });

  it('uses one pod for concurrent scripts', async (t) => {
    const { transport, made } = await kubelet(t, [nonce, begin, result('ok')].join('\n'));
    await Promise.all([transport.run(call), transport.run(call), transport.run(call)]);
    assert.equal(made().length, 1);
  });

  it('gives a long script a pod that outlives it, even while another pod is busy', async (t) => {
    const { transport, made, existing } = await kubelet(t, [nonce, begin, result('ok')].join('\n'));
    await Promise.all([transport.run(call), transport.run({ ...call, timeoutMs: 10_800_000 })]);
    assert.match(JSON.stringify(made()), /"activeDeadlineSeconds":10920,.*sleep 10920/);
    await until(() => existing().length === 0);
  });

  it('refuses an image without a digest', async (t) => {
    const { transport, made } = await kubelet(t, 'exit 1', { change: onlyTags });
    await assert.rejects(transport.run(call), fails('PreconditionFailed'));
    assert.deepEqual(made(), []);
  });

  it('leaves no pod behind when the response to its creation was lost', async (t) => {
    const { transport, existing, made } = await kubelet(t, 'exit 1', { losesPost: true });
    await assert.rejects(transport.run(call), fails('ApiUnreachable'));
    assert.equal(made().length, 1);
    await until(() => existing().length === 0);
  });

  it('deletes a pod that did not start', async (t) => {
    const giveUp = new AbortController();
    const polls: [(call: FakeCall) => FakeResponse, AbortSignal | undefined][] = [
      [() => refused(403, 'pods is forbidden'), undefined],
      [
        () => (giveUp.abort(new Error('given up')), { body: { status: { phase: 'Pending' } } }),
        giveUp.signal,
      ],
    ];
    for (const [poll, signal] of polls) {
      const change = (request: FakeCall) =>
        request.method === 'GET' && request.path.startsWith(`${pods}/`) ? poll(request) : undefined;
      const { transport, existing, made } = await kubelet(t, 'exit 1', { change });
      await assert.rejects(transport.run({ ...call, ...(signal && { signal }) }));
      assert.equal(made().length, 1);
      await until(() => existing().length === 0);
    }
  });

  it('deletes pods left by killed workers, but not pods that may be in use', async (t) => {
    const backup = { ...podOf('in-use', 'Running', 30), spec: { activeDeadlineSeconds: 10_920 } };
    const left = [podOf('ended', 'Failed', 20), podOf('stuck', 'Running', 30), backup];
    const { transport, existing, api } = await kubelet(t, [nonce, begin, result('ok')].join('\n'), { left });
    await transport.run(call);
    await until(() => existing().length === 1);
    assert.deepEqual(existing(), ['in-use']);
    const selector = api.calls
      .find(({ method, path }) => path === pods && method === 'GET')
      ?.query.get('labelSelector');
    assert.match(selector ?? '', /control-plane-recovery\/node=master-1/);
  });

  const failures: [
    what: string,
    upgrade: Parameters<typeof kubelet>[1],
    type: ActivityErrorType,
    expected: RegExp,
  ][] = [
    ['reports a rejected exec as unreachable', refuseExec(500), 'NodeUnreachable', /500/],
    [
      'does not report a command that cannot start as a failed script',
      'echo "chroot: no such file" >&2; exit 127',
      'OutcomeUnknown',
      /chroot: no such file/,
    ],
    [
      'reports an exit without a result as an unknown outcome',
      [nonce, begin, 'exit 0'].join('\n'),
      'OutcomeUnknown',
      /result line/,
    ],
    [
      'ignores the result of another call',
      [nonce, begin, 'nonce=0000', result('ok')].join('\n'),
      'OutcomeUnknown',
      /result line/,
    ],
    [
      'reports a failed script',
      [nonce, begin, result(`failed ${base64('error=No space left\0')}`)].join('\n'),
      'NodeScriptFailed',
      /No space left/,
    ],
  ];
  for (const [what, upgrade, type, expected] of failures) {
    it(what, async (t) => {
      const { transport, existing } = await kubelet(t, upgrade);
      await assert.rejects(transport.run(call), fails(type, expected));
      await until(() => existing().length === 0);
    });
  }

  it('reports a lost connection as unreachable, and deletes the pod', async (t) => {
    const { transport, existing } = await kubelet(t, (request, socket) => {
      execInShell([nonce, begin, 'sleep 60'].join('\n'))(request, socket);
      setTimeout(() => socket.destroy(), 300);
    });
    await assert.rejects(transport.run(call), fails('NodeUnreachable'));
    await until(() => existing().length === 0);
  });

  it('reports a missing permission to create pods', async (t) => {
    const { transport } = await kubelet(t, 'exit 0', { change: noPods });
    await assert.rejects(transport.run(call), fails('ApiForbidden'));
  });

  it('sends only the approved script', async (t) => {
    const { transport, made } = await kubelet(t, 'exit 0');
    const strict = approvedOnly(transport, { 'back-up-kubelet.sh': '00'.repeat(32) });
    await assert.rejects(strict.run(call), fails('PreconditionFailed'));
    assert.deepEqual(made(), []);
  });

  it('streams a file in chunks, and fails if it is incomplete', async (t) => {
    const { transport } = await kubelet(t, sends(300_000));
    let received = 0;
    const body = async (bytes: Buffer) => {
      await sleep(1);
      received += bytes.length;
    };
    await transport.stream({ ...call, maxBytes: 1_000_000, body });
    assert.equal(received, 300_000);
    const short = await kubelet(t, sends(400_000));
    await assert.rejects(short.transport.stream({ ...call, maxBytes: 1_000_000, body }));
  });
});
