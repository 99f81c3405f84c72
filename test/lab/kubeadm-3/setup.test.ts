import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it, type TestContext } from 'node:test';
import { readManifests } from '../../../activities/access/manifests.ts';
import { exampleNames } from '../../../activities/access/own-names.ts';
import type { ScheduleView } from '../../../client/gateway.ts';
import type { Check } from '../../../domain/check.ts';
import { recoveries } from '../../../domain/runbooks/index.ts';
import { makeIdentity } from '../../../lab/cluster/install.ts';
import { adminKubeconfig } from '../../../lab/handle.ts';
import { addressOf } from '../../../lab/settings.ts';
import { poll } from '../../../lib/wait.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { installed, packed, root } from '../../installed/support/install.ts';
import type { WorkerProcess } from '../../temporal/support/worker-process.ts';
import { useFixture } from '../support/kubelet-lab.ts';
import { exclusive, labs } from '../support/use-lab.ts';

const site = await mkdtemp(join(tmpdir(), 'cpr-site-'));
const inventory = join(site, 'clusters.yaml');
const [product, fixture] = await Promise.all([
  packed(root, site).then((tarball) => installed(tarball, join(site, 'global'))),
  useFixture(exclusive(labs['kubeadm-3'])),
]);
const { lab } = fixture;
const last = lab.masters.at(-1)!;
const openShiftTerms = /\boc |openshift/i;
let worker: WorkerProcess | undefined;

const cpr = (...args: string[]) =>
  product.cpr(args, { TEMPORAL_ADDRESS: fixture.temporal.server.address, CPR_CONFIG: inventory });
const setup = (...args: string[]) =>
  cpr('setup', 'prod', '--kubeconfig', adminKubeconfig(lab.settings), '--yes', ...args);

async function restartWorker(): Promise<void> {
  await worker?.stop();
  worker = await fixture.startWorker({ inventory, entry: join(product.folder, 'dist/worker/main.js') });
}

async function diagnose(what = 'prod'): Promise<HealthCheckResult & { codes: string[] }> {
  const result = JSON.parse((await cpr('diagnose', what, '-o', 'json')).stdout) as HealthCheckResult;
  return { ...result, codes: result.findings.map(({ code }) => code) };
}

async function until(isReached: (result: Awaited<ReturnType<typeof diagnose>>) => boolean): Promise<void> {
  const result = await poll(() => diagnose(), { until: isReached, maxTries: 30, everyMs: 3000 });
  assert.ok(isReached(result), JSON.stringify(result.findings));
}

async function doctorsComplaints(): Promise<Check[]> {
  const { checks } = JSON.parse((await cpr('doctor', 'prod', '-o', 'json')).stdout) as { checks: Check[] };
  return checks.filter(({ state, name }) => state !== 'good' && !['retention', 'notifiers'].includes(name));
}

function permissions(): Promise<string> {
  const as = '--as=system:serviceaccount:control-plane-recovery:cpr';
  return lab.kubectl(['auth', 'can-i', '--list', as, '-n', 'kube-system']);
}

/** What setup installed on kubeadm before it knew the platform. */
async function grantOpenShiftRoles(): Promise<void> {
  const items = [...readManifests(exampleNames, { pods: false }).values()]
    .flat()
    .filter(({ kind }) => kind.startsWith('Cluster'));
  for (const { metadata } of items)
    metadata.labels = { 'app.kubernetes.io/managed-by': 'cpr-setup', 'app.kubernetes.io/instance': 'prod' };
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await lab.kubectl(['apply', '--server-side', '--field-manager=cpr-setup', '-f', '-'], { input });
}

async function editInventory(change: (text: string) => string): Promise<void> {
  await writeFile(inventory, change(await readFile(inventory, 'utf8')));
  await restartWorker();
}

function moveEtcd(manifest: string, newManifest: string, address: string, newAddress: string): string {
  const edit = `sed '/--etcd-servers/s|${address}|${newAddress}|' kube-apiserver.yaml >/tmp/pod`;
  return `cd /etc/kubernetes/manifests; mv ${manifest} ${newManifest}; ${edit}; cat /tmp/pod >kube-apiserver.yaml`;
}

async function changeUntilEnd(t: TestContext, node: string, change: string, undo: string): Promise<void> {
  await lab.sh(node, ['sh', '-ec', change]);
  t.after(() => lab.sh(node, ['sh', '-ec', undo]));
}

/** The tests run in order, and each depends on the state that the previous one left. */
describe('the installed cpr on a kubeadm cluster', () => {
  after(async () => {
    await makeIdentity(lab);
    await rm(site, { recursive: true, force: true });
  });

  it('records the platform, and grants nothing of OpenShift and no Secret', async () => {
    await lab.kubectl(['delete', '-f', join(lab.dir, 'rbac.yaml')]);
    const { code, stdout, stderr } = await setup('--identity', join(lab.dir, 'ssh/id'), '--every', '1h');
    assert.equal(code, 0, stdout + stderr);
    assert.doesNotMatch(stdout + stderr, openShiftTerms);
    assert.doesNotMatch(stderr, /skip /);
    assert.match(stdout, /--user\s+NAME/);
    assert.match(await readFile(inventory, 'utf8'), /^ {4}platform: kubeadm$/m);
    assert.doesNotMatch(await permissions(), /openshift|secrets/);
    assert.match((await setup()).stdout, /no changes needed/);
  });

  it('has a doctor without complaints', async () => {
    const [, recipient] = /recipient: (\S+)/.exec(await readFile(fixture.inventory, 'utf8')) ?? [];
    await editInventory(
      (text) =>
        `${text}    approvals: open\n    snapshots: { directory: ./snapshots, recipient: ${recipient} }\n`,
    );
    assert.deepEqual(
      (await doctorsComplaints()).filter(({ name }) => name !== 'approvers'),
      [],
    );
    assert.equal((await cpr('doctor', 'prod')).code, 0);
  });

  it('calls the cluster healthy, live and from its archive', async () => {
    const live = await diagnose();
    assert.deepEqual([live.verdict, live.codes], ['healthy', ['NoRecentSnapshot']], JSON.stringify(live));
    assert.deepEqual(
      live.checks?.filter(({ status }) => status !== 'pass'),
      [],
    );
    const archive = join(site, 'gathered.tar.gz');
    assert.equal((await cpr('gather', 'prod', '--out', archive)).code, 0);
    const read = await diagnose(archive);
    assert.deepEqual([read.verdict, read.codes, read.checks], [live.verdict, live.codes, live.checks]);
    for (const what of ['prod', archive])
      assert.doesNotMatch((await cpr('diagnose', what, '-o', 'wide')).stdout, openShiftTerms);
  });

  it('runs the scheduled health check', async () => {
    assert.equal((await setup('--every', '10s')).code, 0);
    const shown = await poll(() => cpr('schedule', 'show', 'prod', '-o', 'json'), {
      until: ({ stdout }) => stdout.includes('"said"'),
      maxTries: 30,
      everyMs: 2000,
    });
    assert.deepEqual((JSON.parse(shown.stdout) as ScheduleView).said, { findings: ['NoRecentSnapshot'] });
    assert.equal((await setup('--every', '1h')).code, 0);
  });

  it('names missing programs', async (t) => {
    const hide = 'cd /usr/bin; for name in crictl kubeadm; do mv $name $name.away; done';
    await changeUntilEnd(t, last, hide, hide.replace('$name $name.away', '$name.away $name'));
    const missing = (await doctorsComplaints()).find(({ name }) => name === `node/${last}`);
    assert.deepEqual(
      [missing?.state, missing?.sentence],
      ['wrong', `${last}: missing commands: crictl, kubeadm`],
    );
    assert.match((await cpr('diagnose', 'prod')).stdout, /crictl/);
  });

  it('names a distribution that it does not support', async (t) => {
    const flags = '/var/lib/kubelet/kubeadm-flags.env';
    for (const node of lab.masters) {
      const [change, undo] = [`mv ${flags} ${flags}.away`, `mv ${flags}.away ${flags}`];
      await changeUntilEnd(
        t,
        node,
        `${change}; mkdir -p /var/lib/rancher/k3s/agent`,
        `${undo}; rm -r /var/lib/rancher`,
      );
    }
    assert.deepEqual((await diagnose()).codes, ['UnsupportedPlatform']);
    assert.match((await cpr('doctor', 'prod')).stdout, /runs k3s/);
    assert.match((await cpr('recover', 'prod')).stdout, /UnsupportedPlatform/);
  });

  it('names a wrong platform everywhere, until setup corrects it', async () => {
    await editInventory((text) => text.replace('    platform: kubeadm\n', ''));
    assert.deepEqual((await diagnose()).codes, ['WrongPlatform']);
    assert.ok(
      (await doctorsComplaints()).some(({ name, state }) => name === 'platform' && state === 'wrong'),
    );
    for (const { name } of recoveries)
      assert.match((await cpr('recover', 'prod', '--runbook', name)).stdout, /WrongPlatform/, name);
    await grantOpenShiftRoles();
    assert.match(await permissions(), /openshift/);
    assert.match((await setup()).stderr, /platform: kubeadm/);
    assert.doesNotMatch(await permissions(), /openshift|secrets/);
  });

  it('names a wrong platform from the API alone, if SSH fails', async () => {
    const correct = await readFile(inventory, 'utf8');
    await editInventory((text) =>
      text.replace('    platform: kubeadm\n', '').replace('    ssh:\n', '    ssh:\n      user: nobody\n'),
    );
    assert.deepEqual((await diagnose()).codes, ['WrongPlatform']);
    await writeFile(inventory, correct);
  });

  it('notes an upgrade that has reached one component', async (t) => {
    const manifest = '/etc/kubernetes/manifests/kube-scheduler.yaml';
    const image = /image: (\S+)/.exec((await lab.sh(last, ['cat', manifest])).stdout)![1]!;
    const next = 'lab.local/kube-scheduler:v1.99.0';
    const replace = (from: string, to: string) =>
      `sed 's|${from}|${to}|' ${manifest} >/tmp/pod; cat /tmp/pod >${manifest}`;
    await changeUntilEnd(
      t,
      last,
      `ctr -n k8s.io images tag --force ${image} ${next}; ${replace(image, next)}`,
      replace(next, image),
    );
    await restartWorker();
    assert.ok((await diagnose()).codes.includes('UpgradeUnfinished'));
    assert.ok((await doctorsComplaints()).some(({ name }) => name === 'upgrade'));
  });

  it('leaves external etcd alone', async (t) => {
    // etcd keeps running, but is no longer where kubeadm puts it, and the API server reaches it over the network.
    for (const node of lab.masters) {
      const own = addressOf(lab.settings, node);
      await changeUntilEnd(
        t,
        node,
        moveEtcd('etcd.yaml', 'other.yaml', '127.0.0.1', own),
        moveEtcd('other.yaml', 'etcd.yaml', own, '127.0.0.1'),
      );
    }
    await until(({ codes }) => codes.join() === 'ExternalEtcd');
    assert.ok(
      (await doctorsComplaints()).some(({ name, state }) => name === 'external-etcd' && state === 'warning'),
    );
    for (const { name } of recoveries.filter(({ installation }) => installation?.needsLocalEtcd))
      assert.match((await cpr('recover', 'prod', '--runbook', name)).stdout, /ExternalEtcd/, name);
    await changeUntilEnd(t, last, 'systemctl stop kubelet', 'systemctl start kubelet');
    // Hooks run in this order.
    t.after(() => until(({ healthy }) => healthy));
    const { stdout } = await cpr(
      'recover',
      'prod',
      '--runbook',
      'KubeletRestart',
      '--node',
      last,
      '--dry-run',
    );
    assert.match(stdout, /Restart the kubelet|Start the kubelet/i);
  });

  it('explains why pods need an image', async () => {
    const correct = await readFile(inventory, 'utf8');
    await writeFile(inventory, `${correct}    nodeAccess: pod\n`);
    assert.equal((await setup()).code, 0);
    await restartWorker();
    const complaint = (await doctorsComplaints()).find(({ name }) => name === `node/${last}`);
    assert.match(complaint?.sentence ?? '', /etcd image of kubeadm has none: set nodePod\.image/);
    await writeFile(inventory, correct);
  });

  it('removes everything that setup created', async () => {
    const { code, stderr } = await setup('--remove');
    assert.equal(code, 0, stderr);
    const roles = await lab.kubectl([
      'get',
      'clusterroles,clusterrolebindings,roles,rolebindings,namespaces',
      '-A',
    ]);
    assert.doesNotMatch(roles, /control-plane-recovery/);
    assert.deepEqual(
      (await readdir(site)).filter((name) => name.startsWith('prod.')),
      [],
    );
  });
});
