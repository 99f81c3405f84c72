import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { after, before, it } from 'node:test';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { parse, stringify } from 'yaml';
import type { RunState } from '../../../domain/run/run.ts';
import { mustRun } from '../../../lib/process.ts';
import { serverCertificate } from '../../activities/support/certificates.ts';
import { sendRequest } from '../../client/triggers/support/serve.ts';
import { installed, type Installed, packed, root } from '../../installed/support/install.ts';
import { until } from '../../temporal/support/processes.ts';
import { launch, spawnWorker, type WorkerProcess } from '../../temporal/support/worker-process.ts';
import { whileBroken } from '../faults/broken.ts';
import { removeAccount, writeAdminKubeconfig } from '../support/administrator.ts';
import { assertNoLeftovers } from '../support/checks/end-state.ts';
import { useFixture } from '../support/kubelet-lab.ts';

interface ReceivedNotification {
  event: string;
  sentence: string;
  command?: string;
}

const cluster = 'prod-eu-1';
const token = 'a-token-that-only-alertmanager-has';
const recorded = await readFile(
  join(import.meta.dirname, '../../client/triggers/support/alertmanager-firing.json'),
);
const fixture = await useFixture({ platform: 'main' });
let directory: string;
let installation: Installed;
let service: Server;
let worker: WorkerProcess | undefined;
let server: WorkerProcess | undefined;
const notifications: ReceivedNotification[] = [];

before(async () => {
  directory = await mkdtemp(join(tmpdir(), 'cpr-site-'));
  service = createServer(async (request, response) => {
    notifications.push((await json(request)) as ReceivedNotification);
    response.end();
  });
  await new Promise<void>((resolve) => service.listen(0, '127.0.0.1', resolve));
  await mustRun(['git', 'clone', '--quiet', root, join(directory, 'clone')]);
  installation = await installed(
    await packed(join(directory, 'clone'), directory),
    join(directory, 'global'),
  );
});
after(async () => {
  await Promise.all([worker?.stop(), server?.stop()]);
  service.close();
  await rm(directory, { recursive: true, force: true });
});

/** Follows the steps in docs/setup.md, in order. */
it('after setup from a package and an admin kubeconfig, an alert leads to one plan and one approval notification', async (t) => {
  const { lab, temporal } = fixture;
  const inventory = join(directory, 'clusters.yaml');
  const env = { CPR_CONFIG: inventory, TEMPORAL_ADDRESS: temporal.server.address, HOME: directory };
  const cpr = async (args: string[]) => {
    const { code, stdout, stderr } = await installation.cpr(args, env);
    assert.equal(code, 0, `cpr ${args.join(' ')}:\n${stdout}\n${stderr}`);
    return stdout;
  };
  await removeAccount(lab);
  const admin = await writeAdminKubeconfig(lab, directory);
  const began = Date.now();

  const identity = join(lab.dir, 'ssh', 'id');
  await cpr(['setup', cluster, '--kubeconfig', admin, '--identity', identity, '--yes']);
  await configure(inventory);
  worker = await spawnWorker({ entry: join(installation.folder, 'dist/worker/main.js'), env });
  await cpr(['notify', cluster, '--test']);
  assert.deepEqual(
    notifications.map(({ event }) => event),
    ['test'],
  );
  assert.match(await cpr(['doctor', cluster]), /^Ready/m);

  server = launch({ entry: join(installation.folder, 'dist/client/main.js'), args: ['serve'], env });
  const { port } = await server.untilLogged(({ msg }) => msg === 'server ready');
  const { pem } = await serverCertificate();
  const alert = async () => {
    const { status, body } = await sendRequest(Number(port), pem, 'POST', '/v1/alerts', {
      token,
      body: recorded,
    });
    assert.equal(status, 200, JSON.stringify(body));
  };

  await whileBroken(lab, 'kubelet-anonymous', 'master-1', async () => {
    await Promise.all([alert(), alert()]);
    await until(() => notifications.some(({ event }) => event === 'approval-needed'), 120);
    t.diagnostic(`first command to approval request: ${Math.round((Date.now() - began) / 1000)} s`);
    const { command = '' } = notifications.at(-1) ?? {};
    assert.equal(command, `cpr approve ${cluster}`);
    const { stdout } = await installation.cpr(['status', cluster, '-o', 'json'], env);
    const { digest = '' } = (JSON.parse(stdout) as { state: RunState }).state;
    await alert();
    await cpr([...command.split(' ').slice(1), '--by', 'grace', '--digest', digest.slice(0, 12), '--wait']);
  });
  await until(() => notifications.some(({ event }) => event === 'ended'));
  assert.match(notifications.at(-1)?.sentence ?? '', /has recovered/);
  assert.deepEqual(
    notifications.map(({ event }) => event),
    ['test', 'approval-needed', 'ended'],
  );
  // The site has its own inventory and worker.
  await cpr(['diagnose', cluster]);
  await assertNoLeftovers(lab);
});

/** Adds the settings that setup leaves to the user: approvers, notifiers, callers and the snapshot recipient. */
async function configure(inventory: string): Promise<void> {
  const { port } = service.address() as AddressInfo;
  await writeFile(join(directory, 'oncall.address'), `http://127.0.0.1:${port}/`);
  const written = parse(await readFile(inventory, 'utf8')) as { clusters: Record<string, object> };
  const recipient = await identityToRecipient(await generateX25519Identity());
  Object.assign(written.clusters[cluster]!, {
    approvals: 'open',
    policy: { soak: '1s' },
    snapshots: { directory: './snapshots', recipient },
    // The cluster name in the recorded alert.
    alerts: { cluster: 'simulated-eu-1' },
  });
  const { pem, key } = await serverCertificate();
  const files = { 'tls.crt': pem, 'tls.key': key, 'alertmanager.token': token };
  await Promise.all(Object.entries(files).map(([name, text]) => writeFile(join(directory, name), text)));
  const notify = { oncall: { json: './oncall.address' } };
  const triggers = {
    listen: '127.0.0.1:0',
    certificate: './tls.crt',
    key: './tls.key',
    callers: { alertmanager: { token: './alertmanager.token' } },
  };
  await writeFile(inventory, stringify({ ...written, notify, triggers }));
}
