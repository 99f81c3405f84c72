import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, readdirSync, statSync, unlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { observeNode } from '../../../activities/cluster/kubelet/observe-kubelet.ts';
import type { KubeletEvidence } from '../../../domain/cluster/observation.ts';
import type { NodeScriptName } from '../../../domain/run/node-scripts.ts';
import { token } from '../support/certificates.ts';
import { fails } from '../support/failures.ts';
import { bootstrapFile, fakeNode, type FakeNode } from '../support/fakes/node.ts';

const node = 'master-1';
const runId = '0b1c2d3e4f50';
const recovery = 'var/lib/kubelet-recovery';
const backup = `${recovery}/${runId}`;
const present = 'etc/kubernetes/kubeconfig';
const sub = 'system:serviceaccount:openshift-machine-config-operator:node-bootstrapper';
const temporary = token({ sub, exp: 4e9 });
const durable = token({ sub });

function run(on: FakeNode, script: NodeScriptName, args: string[] = [node], input = '') {
  return on.transport.run({ node, script, runId, args, input, timeoutMs: 30_000 });
}

async function seen(on: FakeNode): Promise<KubeletEvidence> {
  return (await observeNode(on.transport, node, {})).kubelet;
}

/** A node on which a run was terminated after its bootstrap step. */
async function interruptedRun(t: TestContext): Promise<FakeNode> {
  const on = fakeNode(t);
  await run(on, 'back-up-kubelet.sh');
  on.acceptTokens(temporary, durable);
  await install(on, temporary);
  return on;
}

async function install(on: FakeNode, credential: string): Promise<void> {
  const expected = createHash('sha256').update(on.read(present)).digest('hex');
  await run(on, 'install-bootstrap.sh', [node, expected], bootstrapFile(credential));
}

const nothing = { aborted: false, restarts: 0, quarantined: 0, halfWritten: [] };

describe('the leftovers of a run', { concurrency: 4 }, () => {
  it('are absent on a node without runs', async (t) => {
    assert.deepEqual((await seen(fakeNode(t))).traces, { runs: [], lockHeld: false });
  });

  it('include its directory, credential, restarts and quarantined files', async (t) => {
    const on = await interruptedRun(t);
    on.write('var/lib/kubelet/pki/kubelet-client-current.pem', 'damaged');
    await run(on, 'restart-kubelet.sh', [node, '1', 'none', 'none']);
    const expected = {
      runId,
      hasDirectory: true,
      holdsBootstrap: true,
      ...nothing,
      restarts: 1,
      quarantined: 1,
    };
    assert.deepEqual((await seen(on)).traces.runs, [expected]);
  });

  it('include files kept by etcd recoveries, and the partial snapshot of a killed run', async (t) => {
    const on = fakeNode(t);
    on.write('var/lib/etcd/quarantine-0b1c2d3e4f50/member/snap/db', 'x'.repeat(5_000));
    on.write('var/lib/etcd-recovery/0b1c2d3e4f50/snapshot.db', 'x'.repeat(7_000));
    on.write('var/lib/etcd-recovery/0123456789ab/.snapshot.nonce', 'half');
    on.write('var/lib/etcd/member-removed-archive-2026-11-22-121500/snap/db', 'x'.repeat(6_000));
    // A run directory that contains only a marker is not reported.
    on.write('var/lib/etcd-recovery/ba9876543210/aborted', '');
    on.write('var/lib/etcd/.cpr-snapshot-0123456789ab.9f2c/snapshot.db', 'half');
    on.write('var/lib/etcd/member/snap/db', 'the data of the member');
    mkdirSync(join(on.root, 'var/lib/etcd/quarantine-..%2f'), { recursive: true });
    const { etcd: kept = [], runs } = (await seen(on)).traces;
    assert.deepEqual(
      kept.map(({ kind, runId: id, path, manifestOut }) => [kind, id, path, manifestOut]),
      [
        ['quarantine', runId, `/var/lib/etcd/quarantine-${runId}`, undefined],
        ['archive', undefined, '/var/lib/etcd/member-removed-archive-2026-11-22-121500', undefined],
        ['snapshot', runId, `/var/lib/etcd-recovery/${runId}`, undefined],
      ],
    );
    assert.deepEqual(
      runs.map((one) => [one.runId, one.hasDirectory, one.halfWritten]),
      [
        [
          '0123456789ab',
          false,
          [
            '/var/lib/etcd/.cpr-snapshot-0123456789ab.9f2c',
            '/var/lib/etcd-recovery/0123456789ab/.snapshot.nonce',
          ],
        ],
      ],
    );
    assert.ok((kept[0]?.bytes ?? 0) >= 5_000 && (kept[1]?.bytes ?? 0) >= 6_000, JSON.stringify(kept));
    const { mtimeMs } = statSync(join(on.root, kept[0]!.path));
    assert.equal(Date.parse(kept[0]!.changedAt), Math.floor(mtimeMs / 1000) * 1000);
  });

  it('show whether the etcd manifest exists only in quarantine', async (t) => {
    const on = fakeNode(t);
    on.write(`var/lib/etcd/quarantine-${runId}/etcd-pod.yaml`, 'kind: Pod');
    assert.equal((await seen(on)).traces.etcd?.[0]?.manifestOut, undefined);
    unlinkSync(join(on.root, 'etc/kubernetes/manifests/etcd-pod.yaml'));
    assert.equal((await seen(on)).traces.etcd?.[0]?.manifestOut, true);
  });

  it('include partial files of a killed script, even without a run directory', async (t) => {
    const on = fakeNode(t);
    on.write(`${recovery}/.run-a.unfinished.Xy12/kubeconfig`, 'half');
    on.write(`${present}.cpr-run-b`, 'half');
    const { runs } = (await seen(on)).traces;
    assert.deepEqual(
      runs.map((one) => [one.runId, one.hasDirectory, one.halfWritten]),
      [
        ['run-a', false, [`/${recovery}/.run-a.unfinished.Xy12`]],
        ['run-b', false, [`/${present}.cpr-run-b`]],
      ],
    );
  });

  it('show how the run ended', async (t) => {
    const on = await interruptedRun(t);
    await run(on, 'restore-kubelet.sh');
    const [rolledBack] = (await seen(on)).traces.runs;
    assert.deepEqual(
      [rolledBack?.concluded, rolledBack?.aborted, rolledBack?.holdsBootstrap],
      ['put back', true, false],
    );

    const recovered = await interruptedRun(t);
    await install(recovered, durable);
    await run(recovered, 'conclude-run.sh', [node, 'healed']);
    assert.equal((await seen(recovered)).traces.runs[0]?.concluded, 'healed');
  });

  it('show whether the lock is held, without taking it', async (t) => {
    const on = fakeNode(t);
    on.write('bin/flock', '#!/bin/sh\nexit 1\n');
    on.write('run/control-plane-recovery/lock', '');
    chmodSync(join(on.root, 'bin/flock'), 0o755);
    assert.equal((await seen(on)).traces.lockHeld, true);
  });

  it('exclude files whose names are not valid run IDs', async (t) => {
    const on = fakeNode(t);
    mkdirSync(join(on.root, recovery, 'what is this'), { recursive: true });
    assert.deepEqual((await seen(on)).traces.runs, []);
  });
});

describe('conclude-run.sh', { concurrency: 4 }, () => {
  it('removes only the partial snapshots of this run', async (t) => {
    const on = fakeNode(t);
    const mine = [
      `var/lib/etcd/.cpr-snapshot-${runId}.9f2c/snapshot.db`,
      `var/lib/etcd-recovery/${runId}/.snapshot.9f2c`,
    ];
    const others = [
      `var/lib/etcd-recovery/${runId}/snapshot.db`,
      `var/lib/etcd/.cpr-snapshot-${runId}0.9f2c/snapshot.db`,
      'var/lib/etcd-recovery/0123456789ab/.snapshot.9f2c',
      'var/lib/etcd/member/snap/db',
      `var/lib/etcd/quarantine-${runId}/member/snap/db`,
    ];
    for (const file of [...mine, ...others]) on.write(file, 'pages');
    assert.equal((await run(on, 'conclude-run.sh', [node, 'cleaned up']))['changed'], 'yes');
    assert.deepEqual(
      mine.filter((file) => on.has(file)),
      [],
    );
    assert.deepEqual(
      others.filter((file) => !on.has(file)),
      [],
    );
  });

  it('records once how the run ended, and keeps its backup', async (t) => {
    const on = await interruptedRun(t);
    await install(on, durable);
    const output = await run(on, 'conclude-run.sh', [node, 'cleaned up']);
    assert.deepEqual([output['changed'], output['directory']], ['yes', `/${backup}`]);
    assert.equal(on.read(`${backup}/concluded`), 'cleaned up\n');
    assert.match(on.read(`${backup}/bootstrap-kubeconfig`), /rejected-token-of-before/);
    assert.equal((await run(on, 'conclude-run.sh', [node, 'healed']))['changed'], 'no');
    assert.equal(on.read(`${backup}/concluded`), 'cleaned up\n');
  });

  it('refuses while the run’s temporary credential is still in place', async (t) => {
    const on = await interruptedRun(t);
    await assert.rejects(run(on, 'conclude-run.sh', [node, 'cleaned up']), fails('PreconditionFailed'));
    assert.equal(on.has(`${backup}/concluded`), false);
  });

  it('removes only the partial files of this run', async (t) => {
    const on = fakeNode(t);
    on.write(`${recovery}/.${runId}.unfinished.Xy12/kubeconfig`, 'half');
    on.write(`${recovery}/.another.unfinished.Xy12/kubeconfig`, 'half');
    on.write(`${present}.cpr-${runId}`, 'half');
    assert.equal((await run(on, 'conclude-run.sh', [node, 'cleaned up']))['directory'], 'none');
    assert.deepEqual(readdirSync(join(on.root, recovery)), ['.another.unfinished.Xy12']);
    assert.equal(on.has(`${present}.cpr-${runId}`), false);
    assert.equal((await run(on, 'conclude-run.sh', [node, 'cleaned up']))['changed'], 'no');
  });

  it('removes an expiring token from the backup', async (t) => {
    const on = fakeNode(t);
    on.write(present, bootstrapFile(temporary));
    await run(on, 'back-up-kubelet.sh');
    on.acceptTokens(durable);
    await install(on, durable);
    await run(on, 'conclude-run.sh', [node, 'healed']);
    assert.equal(on.has(`${backup}/bootstrap-kubeconfig`), false);
    assert.equal(on.has(`${backup}/kubeconfig`), true);
    const verify = ['--quiet', '-c', 'manifest.sha256'];
    execFileSync('sha256sum', verify, { cwd: join(on.root, backup), stdio: 'pipe' });
    assert.deepEqual((await seen(on)).temporaryCredentials, []);
  });

  it('accepts only the known outcomes', async (t) => {
    await assert.rejects(
      run(await interruptedRun(t), 'conclude-run.sh', [node, 'fine']),
      fails('NodeScriptFailed'),
    );
  });
});

it('quarantines are found in both locations, and one without data is marked', async (t) => {
  const on = fakeNode(t);
  on.write('var/lib/etcd-quarantine-new/etcd-pod.yaml', 'kind: Pod');
  on.write('var/lib/etcd/quarantine-old/member/snap/db', 'data');
  const { etcd = [] } = (await seen(on)).traces;
  assert.deepEqual(
    etcd.map((kept) => [kept.runId, kept.empty]),
    [
      ['new', true],
      ['old', undefined],
    ],
  );
});

describe('a static pod', { concurrency: 4 }, () => {
  const manifest = 'etc/kubernetes/manifests/etcd-pod.yaml';
  const created = 1_763_800_000;

  function running(t: TestContext, name = `etcd-${node}`): FakeNode {
    const on = fakeNode(t);
    const annotations = { 'kubernetes.io/config.source': 'file', 'kubernetes.io/config.hash': 'abc' };
    const metadata = { name, namespace: 'openshift-etcd' };
    const item = { metadata, annotations, state: 'SANDBOX_READY', createdAt: `${created}123456789` };
    on.write('fake/pods.json', JSON.stringify({ items: [item] }));
    utimesSync(join(on.root, manifest), created, created);
    return on;
  }

  it('matches its manifest', async (t) => {
    const { manifests, orphanPods } = await seen(running(t));
    assert.deepEqual(
      [manifests[0]?.runningHash, manifests[0]?.writtenSince, orphanPods],
      ['abc', undefined, []],
    );
  });

  it('is reported if it runs without a manifest', async (t) => {
    const { orphanPods } = await seen(running(t, `kube-apiserver-${node}`));
    assert.deepEqual(orphanPods, [{ namespace: 'openshift-etcd', name: `kube-apiserver-${node}` }]);
  });

  it('outside the control plane may have its manifest rewritten by the machine-config operator', async (t) => {
    const on = running(t, `kube-rbac-proxy-crio-${node}`);
    on.write(manifest, 'metadata: { name: kube-rbac-proxy-crio, namespace: openshift-etcd }');
    const [proxy] = (await seen(on)).manifests;
    assert.deepEqual([proxy?.runningHash, proxy?.writtenSince], ['abc', undefined]);
  });

  it('is reported if its manifest was written after it started', async (t) => {
    const on = running(t);
    utimesSync(join(on.root, manifest), created + 60, created + 60);
    assert.equal((await seen(on)).manifests[0]?.writtenSince, true);
  });
});
