import assert from 'node:assert/strict';
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { exitCodes } from '../../client/exit-codes.ts';
import { on } from '../../lab/faults/shared/node-health.ts';
import { mustRun, run } from '../../lib/process.ts';
import { machinePath, packed, root } from '../installed/support/install.ts';
import { assertHealthyAndClean } from '../lab/support/checks/end-state.ts';
import { journalEntries, nodeNow } from '../lab/support/checks/times.ts';
import { recoveryOf } from '../lab/support/cpr.ts';
import { reached } from '../lab/support/interrupt/reached.ts';
import { makeSshShim } from '../lab/support/interrupt/ssh-shim.ts';
import { useFixture } from '../lab/support/kubelet-lab.ts';
import { waitForResult } from '../lab/support/lab-fixture.ts';
import { labs } from '../lab/support/use-lab.ts';
import { until } from '../temporal/support/processes.ts';
import { recordHistory } from '../temporal/support/record-history.ts';

// Follows docs/custom-runbooks.md in an empty directory, with the packed product, on a kubeadm lab.
const tutorial = readFileSync(join(root, 'docs/custom-runbooks.md'), 'utf8');
const block = (language: string) => tutorial.split(`\`\`\`${language}\n`)[1]!.split('```')[0]!;
const place = mkdtempSync(join(tmpdir(), 'cpr-tutorial-'));
const team = join(place, 'team');
mkdirSync(team);
const setup = await run(['bash', '-ec', block('sh')], {
  cwd: team,
  env: {
    PATH: machinePath,
    PACKAGE: await packed(root, place),
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
    // Otherwise the example's test would not run, because it is inside this one.
    NODE_TEST_CONTEXT: undefined,
  },
});

const key = join(place, 'key');
const allowedSigners = join(place, 'allowed-signers');
await mustRun(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', key]);
writeFileSync(allowedSigners, `grace ${readFileSync(`${key}.pub`, 'utf8')}`);
const signed = { approvals: 'signed', approvers: { allowedSigners } };
const fixture = await useFixture(labs['kubeadm-1'], (cluster) => Object.assign(cluster, signed));
const { lab } = fixture;
const node = 'master-0';
const inventory = join(team, 'clusters.yaml');
copyFileSync(fixture.inventory, inventory);
appendFileSync(inventory, block('yaml'));
const shim = makeSshShim();
after(() => {
  shim.remove();
  rmSync(place, { recursive: true, force: true });
});
const entry = join(team, 'node_modules/control-plane-recovery/dist/worker/main.js');
const startWorker = () => fixture.startWorker({ inventory, entry, path: shim.directory });

/** The client's inventory does not list the runbook. */
async function cpr(command: string, args: string[], expected = 0): Promise<string> {
  const env = { TEMPORAL_ADDRESS: fixture.temporal.server.address, CPR_CONFIG: fixture.inventory };
  const { code, stdout, stderr } = await run(
    [join(team, 'node_modules/.bin/cpr'), command, lab.name, ...args],
    { env },
  );
  assert.equal(code, expected, stdout + stderr);
  return stdout;
}

const asGrace = ['--by=grace', `--key=${key}`, '--reason=as planned'];

async function startAndApprove(): Promise<void> {
  const { state } = JSON.parse(
    await cpr('recover', ['--runbook=RollingRestart', '-o', 'json'], exitCodes.waiting),
  );
  await cpr('approve', [`--digest=${state.digest}`, ...asGrace]);
}

const sh = (script: string) => on(lab, node, 'bash', '-ec', script);
const manifests = () => sh('cd /etc/kubernetes/manifests; ls -A | xargs sha256sum');
const containerOf = (name: string) => sh(`crictl ps --quiet --name '^${name}$'`);
const scriptsSince = async (time: number) =>
  (await journalEntries(lab, node, time)).map(({ message }) => message.split('/').at(-1));

test('the example type-checks and passes its test', () => {
  assert.equal(setup.code, 0, setup.stdout + setup.stderr);
  assert.match(setup.stdout, /pass 2\n.*fail 0/);
});

test('with a signed approval, each script runs once although the worker is killed during one', async (t) => {
  const worker = await startWorker();
  const [files, apiServer, etcd] = [
    await manifests(),
    await containerOf('kube-apiserver'),
    await containerOf('etcd'),
  ];
  const began = nodeNow();
  await startAndApprove();
  await until(async () => (await scriptsSince(began)).length > 0);
  await worker.kill();
  await startWorker();
  const { outcome } = await waitForResult(recoveryOf(fixture));
  assert.equal(outcome.status, 'healed', outcome.sentence);
  assert.deepEqual(await scriptsSince(began), ['stop.sh', 'start.sh']);
  assert.notEqual(await containerOf('kube-apiserver'), apiServer);
  assert.deepEqual([await manifests(), await containerOf('etcd')], [files, etcd]);
  const report = await cpr('report', []);
  t.diagnostic(report);
  assert.match(report, /grace, signed/);
  await recordHistory(recoveryOf(fixture), 'custom-healed');
});

test('an abort while the API server is stopped rolls the step back', async () => {
  const files = await manifests();
  shim.holdAt({ script: 'run-step', address: lab.address(node), when: 'ended' });
  await startAndApprove();
  await reached(shim, recoveryOf(fixture));
  assert.equal((await containerOf('kube-apiserver')).trim(), '');
  await cpr('abort', asGrace);
  shim.release();
  const { outcome, state } = await waitForResult(recoveryOf(fixture));
  assert.deepEqual(
    [outcome.status, ...state.steps.map((step) => step.state)],
    ['aborted', 'undone', 'pending', 'pending'],
  );
  assert.equal(await manifests(), files);
  await assertHealthyAndClean(fixture);
  await recordHistory(recoveryOf(fixture), 'custom-aborted');
});
