import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { before, describe, it } from 'node:test';
import { readText, writeText } from '../../activities/connections/storage/object-store.ts';
import type * as S3 from '../../activities/connections/storage/s3.ts';
import { exitCodes } from '../../client/exit-codes.ts';
import type * as WebAuthn from '../../client/page/passkeys/webauthn.ts';
import { mustRun, run } from '../../lib/process.ts';
import type { Archive } from '../../scripts/archive/build.ts';
import { manifest, root } from '../../scripts/archive/project.ts';
import { standardFiles, tarOf } from '../client/must-gather/support/archives.ts';
import { softwarePasskey } from '../support/approvals/passkey.ts';
import { writeRunbook } from '../support/custom-runbook.ts';
import { sharedArchive } from './support/archive.ts';
import { loopbackOnly, onlyPrograms, ordinaryUser, sharedDirectory } from './support/user.ts';

const runbook = dirname(writeRunbook());
const files = {
  'clusters.yaml': JSON.stringify({
    runbooks: ['tune/runbook.ts'],
    clusters: { 'simulated-prod': { simulated: './prod.db', approvals: 'open', policy: { soak: '0s' } } },
  }),
  ...Object.fromEntries(
    readdirSync(runbook).map((name) => [`tune/${name}`, readFileSync(join(runbook, name))]),
  ),
  credentials: '[default]\naws_access_key_id = key\naws_secret_access_key = secret\n',
};

describe('the archive, for an ordinary user without Node, npm or a network', { concurrency: 2 }, () => {
  let archive: Archive;
  let user: Awaited<ReturnType<typeof ordinaryUser>>;
  let folder: string;

  async function sh(script: string, expected = 0) {
    const result = await run(user.asUser('sh', '-ec', script), { timeoutMs: 300_000 });
    assert.equal(result.code, expected, `${script}\n${result.stdout}${result.stderr}`);
    return result;
  }
  const node = (code: string) => sh(`opt*/*/libexec/node --input-type=module <<'END'\n${code}\nEND`);
  /** Its dependencies then come from the archive too. */
  const load = <T>(module: string) => import(join(folder, 'dist', module)) as Promise<T>;

  before(async () => {
    archive = await sharedArchive();
    const programs = await onlyPrograms('mkdir', 'ln', 'cp');
    user = await ordinaryUser({ path: programs, network: await loopbackOnly(), files });
    folder = join(user.home, 'opt with spaces', archive.name);
    await sh(`mkdir 'opt with spaces'; tar -xzf ${archive.file} -C opt*; ln -s opt*/*/bin/cpr cpr`);
  });

  it('is at most 125 MB, and matches its checksum', async () => {
    assert.ok(archive.bytes <= 125e6, `${archive.bytes} bytes`);
    await mustRun(['sha256sum', '--check', `${archive.file}.sha256`], { cwd: dirname(archive.file) });
  });

  it('runs the simulated demo, which leaves only its report and log', async () => {
    // The user's own settings, which the demo must ignore.
    const settings = 'TEMPORAL_ADDRESS=127.0.0.1:1 CPR_CONFIG=/nonexistent/clusters.yaml';
    const { stdout, stderr } = await sh(
      `mkdir demo; cd demo; HOME=$PWD ${settings} ../cpr demo --yes -o json`,
    );
    assert.match(stderr, /^The lab requires .* This demo is simulated\.$/m);
    const { outcome, report } = JSON.parse(stdout) as { outcome: { status: string }; report: string };
    assert.equal(outcome.status, 'healed');
    assert.match(readFileSync(report, 'utf8'), /^# .*simulated-prod/);
    const kept = readdirSync(join(user.home, 'demo/.cache/control-plane-recovery/demo'));
    assert.deepEqual(kept.map((name) => name.replace(/\d.*Z/, '')).toSorted(), [
      'incident-.md',
      'worker.log',
    ]);
    assert.deepEqual(readdirSync(join(user.home, 'demo')), ['.cache']);
  });

  it("runs a team's runbook on the worker, and shows its plan on the page", async (t) => {
    const [command = '', ...args] = user.asUser('./cpr', 'dev', '-o', 'json');
    const dev = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    const ended = once(dev, 'exit');
    t.after(() => (dev.kill(), ended));
    const [line] = await Promise.race([once(createInterface({ input: dev.stdout }), 'line'), ended]);
    const { address, approvalPage } = JSON.parse(line) as { address?: string; approvalPage?: string };
    assert.ok(address, `cpr dev did not start: ${line}`);
    const cpr = async (words: string, expected = 0) =>
      (await sh(`./cpr ${words} simulated-prod --address ${address} -o json`, expected)).stdout;
    await cpr('recover --runbook Tune --node master-0', exitCodes.waiting);
    const { runId, state } = JSON.parse(await cpr('status', exitCodes.waiting));
    const page = `${approvalPage}/clusters/simulated-prod/runs/${runId}`;
    const { stdout } = await node(`console.log(await (await fetch('${page}')).text())`);
    assert.match(stdout, /Raise the limit/);
    assert.match(await cpr(`approve --digest ${state.digest} --wait`), /"healed"/);
  });

  it('tests and type-checks the example runbook, through a link in node_modules', async () => {
    const { stdout } = await sh(`mkdir -p team/node_modules; cd team
      echo '{ "type": "module" }' >package.json
      ln -s ~/opt*/* node_modules/control-plane-recovery
      cp -r node_modules/control-plane-recovery/examples/rolling-restart .
      node_modules/control-plane-recovery/libexec/node --test rolling-restart/runbook.test.ts`);
    assert.match(stdout, /pass [1-9]\d*\n.*fail 0/);
    const cwd = join(user.home, 'team');
    const types = ['--types', 'node', '--typeRoots', join(root, 'node_modules/@types')];
    const tsc = [join(root, 'node_modules/.bin/tsc'), '--noEmit', '--module', 'nodenext', ...types];
    await mustRun([...tsc, ...globSync('rolling-restart/*.ts', { cwd })], { cwd });
  });

  it('gives a rescue its own Temporal', async () => {
    const { stdout } = await sh('./cpr rescue --prepare -o json');
    assert.equal(JSON.parse(stdout).temporal, join(folder, 'libexec/temporal'));
  });

  it('starts from any directory, and by any path', async () => {
    const { stdout } = await sh('./cpr --version; sh cpr --version; cd /; ~/opt*/*/bin/cpr --version');
    assert.equal(stdout, `${(await manifest()).version}\n`.repeat(3));
  });

  it('says why it cannot start on another platform', async () => {
    const foreign = 'mkdir -p foreign/bin foreign/libexec; cp cpr foreign/bin; echo >foreign/libexec/node';
    assert.match((await sh(`${foreign}; foreign/bin/cpr --help`, 1)).stderr, /libexec\/node.*\n.*noexec/);
  });

  it('loads every module of cpr, and the Kubernetes client', async () => {
    const programs = ['**/main.js', 'worker/workflows.js', 'client/page/assets/*'];
    const modules = globSync('**/*.js', { cwd: join(folder, 'dist'), exclude: programs });
    assert.ok(modules.length > 500);
    await node(`const dist = ${JSON.stringify(`${folder}/dist/`)};
      for (const name of ${JSON.stringify(modules)}) await import(dist + name);
      new ((await import(dist + 'activities/connections/api/kubeconfig.js')).loadClientNode().KubeConfig)();`);
  });

  const skip = spawnSync('xz', ['-h']).error !== undefined && 'xz is not installed.';
  it('diagnoses a must-gather that is compressed with xz', { skip }, async () => {
    const file = join(sharedDirectory(), 'must-gather.tar.xz');
    writeFileSync(file, execFileSync('xz', ['-1c'], { input: await tarOf(standardFiles()) }), {
      mode: 0o644,
    });
    const { stdout } = await sh(`./cpr diagnose ${file} -o json`, exitCodes.findings);
    const { checks, mustGather } = JSON.parse(stdout);
    assert.partialDeepStrictEqual(checks, [{ name: 'etcd members', status: 'pass' }]);
    assert.deepEqual(mustGather.damage, []);
  });

  it('enrolls a passkey, and verifies its signature', async () => {
    const { isSignedBy, passkeyIn, requestOptions } = await load<typeof WebAuthn>(
      'client/page/passkeys/webauthn.js',
    );
    const page = new URL('https://cpr.example.com');
    const device = softwarePasskey(page.origin);
    const assertion = device.assert(requestOptions(page, 'approve').challenge);
    assert.equal(await isSignedBy(passkeyIn(device.attestation, page)!, assertion, 'approve', page), true);
  });

  it('writes, lists and reads an object in S3', async () => {
    await using bucket = await bucketForOneObject();
    const { s3Store } = await load<typeof S3>('activities/connections/storage/s3.js');
    const endpoint = `http://127.0.0.1:${(bucket.address() as AddressInfo).port}`;
    const credentials = join(user.home, 'credentials');
    using store = s3Store({ bucket: 'backups', prefix: '', region: 'us-east-1', endpoint, credentials });
    await writeText(store, 'copy', 'content');
    assert.deepEqual(
      [await store.list(''), await readText(store, 'copy')],
      [new Map([['copy', 7]]), 'content'],
    );
  });

  it('has a license for Node, Temporal and each package', async () => {
    const licenses = readFileSync(join(folder, 'THIRD-PARTY-LICENSES.txt'), 'utf8');
    const sections = licenses.split(/^={80}\n/m).filter((section) => section.length > 500);
    const titles = sections.map((section) => section.split('\n')[0]);
    const packages = globSync('**/node_modules/{[!@]*,@*/*}/package.json', { cwd: folder });
    const wanted = await Promise.all(packages.map((file) => manifest(join(folder, dirname(file)))));
    assert.ok(wanted.length > 100);
    assert.deepEqual(
      wanted.map(({ name, version }) => `${name} ${version}`).filter((title) => !titles.includes(title)),
      [],
    );
    assert.match(titles.join(), /Node\.js 26.*Temporal CLI/);
  });
});

/** Starting a real S3 server takes too long, and the tests of the store already use one. */
async function bucketForOneObject() {
  let stored = '';
  const server = createServer((request, response) => {
    const listing = `<ListBucketResult><Contents><Key>copy</Key><Size>${stored.length}</Size></Contents></ListBucketResult>`;
    if (request.method === 'PUT') void text(request).then((body) => ((stored = body), response.end()));
    else response.end(request.url?.includes('list-type') ? listing : stored);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}
