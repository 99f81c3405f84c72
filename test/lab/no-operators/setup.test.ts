import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, it, type TestContext } from 'node:test';
import { runCommandLine } from '../../../client/command-line.ts';
import { run, type RunResult } from '../../../lib/process.ts';
import { writtenTextOf } from '../../../worker/config/written-text.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { fakeConsole } from '../../client/support/console.ts';
import { removeAccount, restoreAccount, writeAdminKubeconfig } from '../support/administrator.ts';
import { type LabFixture, openLabFixture } from '../support/lab-fixture.ts';
import { exclusive, labs, useLab } from '../support/use-lab.ts';

await useLab(exclusive(labs['no-operators']));

const others = `# our clusters
clusters:
  other:   # nobody touches this
    api: { kubeconfig: './other' }
    masters: { m: { address: 10.9.9.9 } }
`;

/** The tests run in order, and each depends on the state that the previous one left. */
describe('cpr setup', () => {
  let fixture: LabFixture;
  let site: string;
  let inventory: string;
  let admin: string;

  before(async () => {
    fixture = await openLabFixture();
    site = await mkdtemp(join(tmpdir(), 'cpr-site-'));
    inventory = join(site, 'clusters.yaml');
    await writeFile(inventory, others.replaceAll('\n', '\r\n'));
    await removeAccount(fixture.lab);
    // Earlier tests may have left CSRs, which the health check would report.
    await fixture.lab.kubectl(['delete', 'csr', '--all']);
    admin = await writeAdminKubeconfig(fixture.lab, await mkdtemp(join(tmpdir(), 'cpr-admin-')));
  });
  after(async () => {
    await restoreAccount(fixture.lab);
    await fixture[Symbol.asyncDispose]();
    await Promise.all(
      [site, dirname(admin)].map((directory) => rm(directory, { recursive: true, force: true })),
    );
  });

  const setup = (...args: string[]) => cpr(['setup', 'prod', '--kubeconfig', admin, ...args]);
  async function cpr(args: string[]): Promise<RunResult> {
    const main = join(import.meta.dirname, '../../../client/main.ts');
    const env = { TEMPORAL_ADDRESS: fixture.temporal.server.address, CPR_CONFIG: inventory };
    return run([process.execPath, main, ...args], { env, timeoutMs: 120_000 });
  }
  const identity = () => join(fixture.lab.dir, 'ssh', 'id');

  it('shows the planned changes in a dry run without making them', async () => {
    const { code, stdout } = await setup('--identity', identity(), '--dry-run');
    assert.equal(code, 0);
    assert.match(stdout, /create {4}role etcd-certificates in openshift-etcd/);
    assert.deepEqual(await readdir(site), ['clusters.yaml']);
    await assert.rejects(fixture.lab.kubectl(['get', 'namespace', 'control-plane-recovery']), /NotFound/);
  });

  it('creates the account, credential, host keys, inventory entry and schedule that a worker needs', async () => {
    const { code, stderr, stdout } = await setup('--identity', identity(), '--yes', '--every', '1h');
    assert.equal(code, 0, stderr);
    assert.match(stdout, /prod is set up/);
    assert.equal((await stat(join(site, 'prod.kubeconfig'))).mode & 0o777, 0o600);
    await fixture.startWorker({ inventory });
    const diagnosis = await cpr(['diagnose', 'prod', '-o', 'json']);
    const { healthy, findings } = JSON.parse(diagnosis.stdout) as HealthCheckResult;
    // The notes depend on whether an earlier test has left a snapshot.
    assert.deepEqual([healthy, findings.filter(({ severity }) => severity !== 'info')], [true, []]);
  });

  it('records the actual host keys of the nodes', async () => {
    const known = await readFile(join(site, 'prod.known_hosts'), 'utf8');
    for (const master of fixture.lab.masters) {
      const { stdout } = await fixture.lab.sh(master, ['cat', '/etc/ssh/ssh_host_ed25519_key.pub']);
      assert.ok(known.includes(`${master} ${stdout.split(' ').slice(0, 2).join(' ')}\n`), master);
    }
  });

  it('stores no admin credential, but stores the CAs needed to connect through a master', async () => {
    const { lab } = fixture;
    const [, key = 'none'] = /client-key-data: (\S+)/.exec(await readFile(admin, 'utf8')) ?? [];
    for (const name of await readdir(site))
      assert.ok(!(await readFile(join(site, name), 'utf8')).includes(key), name);
    const kubeconfig = await readFile(join(site, 'prod.kubeconfig'), 'utf8');
    const [, bundle = ''] = /certificate-authority-data: (\S+)/.exec(kubeconfig) ?? [];
    const caBundle = Buffer.from(bundle, 'base64').toString();
    for (const signer of ['kube-apiserver-localhost-signer', 'localhost-recovery-serving-signer'])
      assert.ok(caBundle.includes(lab.pki.read(`${signer}.crt`).trim()), signer);
  });

  it("preserves the other clusters' entries byte for byte", async () => {
    const text = writtenTextOf(await readFile(inventory));
    assert.ok(text.bytes().toString().startsWith(others.replaceAll('\n', '\r\n')));
    assert.ok(!/[^\r]\n/.test(text.bytes().toString()), 'line endings are preserved');
  });

  it('changes nothing on a second run, and keeps the options from the first', async () => {
    const made = await contents(site);
    const { code, stdout } = await setup();
    assert.equal(code, 0);
    assert.match(stdout, /no changes needed/);
    assert.deepEqual(await contents(site), made);
  });

  async function addNode(t: TestContext, name: string, role: string) {
    const { api } = fixture.lab;
    await api.send('POST', '/api/v1/nodes', {
      metadata: { name, labels: { [`node-role.kubernetes.io/${role}`]: '' } },
      status: { addresses: [{ type: 'InternalIP', address: fixture.lab.address('infra') }] },
    });
    t.after(() => api.send('DELETE', `/api/v1/nodes/${name}`));
  }

  it('records the host key of a new worker node that cpr doctor reports as missing', async (t) => {
    await addNode(t, 'worker-7', 'worker');
    assert.match(
      (await cpr(['doctor', 'prod'])).stdout,
      /! Worker nodes: no host key for 1 of \d \(worker-7\)/,
    );
    assert.match((await setup('--yes')).stderr, /worker-7 +ED25519 SHA256:/);
    assert.match((await cpr(['doctor', 'prod'])).stdout, /Worker nodes: (\d) of \1 host keys known/);
  });

  it('lists an arbiter after the masters', async (t) => {
    await addNode(t, 'arbiter-0', 'arbiter');
    const { stdout } = await setup('--dry-run', '-o', 'json');
    assert.deepEqual(Object.keys(JSON.parse(stdout).masters), [...fixture.lab.masters, 'arbiter-0']);
  });

  it('refuses a host key that differs from the recorded one', async () => {
    const file = join(site, 'prod.known_hosts');
    const known = await readFile(file, 'utf8');
    const [zero = '', one = ''] = known.match(/AAAA\S+/g) ?? [];
    await writeFile(file, known.replace(zero, one));
    const { code, stderr } = await setup('--yes');
    assert.equal(code, 5);
    assert.match(stderr, /master-0 presented a host key that differs from the recorded one/);
    await writeFile(file, known);
  });

  it('refuses a second name for the same cluster', async () => {
    const args = ['--kubeconfig', admin, '--yes'];
    const { code, stderr } = await cpr(['setup', 'twin', ...args]);
    assert.equal(code, 5);
    assert.match(stderr, /already in the inventory as prod/);
    const elsewhere = await cpr(['--config', join(site, 'new', 'clusters.yaml'), 'setup', 'twin', ...args]);
    assert.equal(elsewhere.code, 5);
    assert.match(elsewhere.stderr, /is already set up as prod/);
  });

  it('offers backups at a terminal, and creates their key and schedule', async () => {
    const key = join(dirname(admin), 'backups.key');
    const answering = async (...answers: string[]) => {
      const env = { TEMPORAL_ADDRESS: fixture.temporal.server.address, CPR_CONFIG: inventory };
      const terminal = fakeConsole({ answers, env });
      const args = ['setup', 'prod', '--kubeconfig', admin, '--backup-key', key];
      assert.equal(await runCommandLine(args, terminal.io), 0, terminal.err());
      return terminal.err() + terminal.out();
    };
    assert.match(
      await answering('y', 'yes'),
      /\[y\/N\].*create +etcd backup every 6 h.*Move\s+\S+backups\.key/s,
    );
    assert.doesNotMatch(await answering(), /\[y\/N\]/);
    assert.match(await readFile(key, 'utf8'), /^AGE-SECRET-KEY-/m);
  });

  it('refuses removal while an override is open, and removes everything afterward', async () => {
    const { client } = fixture.temporal;
    const watchdog = await client.workflow.start('OverrideLease', {
      workflowId: 'override-lease/prod',
      taskQueue: 'nobody',
    });
    const refused = await setup('--remove', '--yes');
    assert.equal(refused.code, 5);
    assert.match(refused.stderr, /override-lease\/prod is open/);
    await watchdog.terminate();

    const { code, stderr } = await setup('--remove', '--yes');
    assert.equal(code, 0, stderr);
    assert.deepEqual(await readdir(site), ['clusters.yaml']);
    assert.equal(await readFile(inventory, 'utf8'), others.replaceAll('\n', '\r\n'));
    const left = await fixture.lab.kubectl([
      'get',
      'clusterroles,clusterrolebindings,roles,rolebindings',
      '-A',
      '-o',
      'name',
    ]);
    assert.ok(!left.includes('control-plane-recovery'), left);
    for (const id of ['health-check/prod', 'backup/prod'])
      await assert.rejects(client.schedule.getHandle(id).describe(), /not found/i);
  });
});

async function contents(directory: string): Promise<string[]> {
  return Promise.all((await readdir(directory)).map((name) => readFile(join(directory, name), 'utf8')));
}
