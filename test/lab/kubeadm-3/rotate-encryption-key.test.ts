import assert from 'node:assert/strict';
import { afterEach, before, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { exitCodes } from '../../../client/exit-codes.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { stateQuery } from '../../../workflows/messages.ts';
import { historyText } from '../../temporal/support/history-text.ts';
import { recordHistory } from '../../temporal/support/record-history.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { recoveryOf } from '../support/cpr.ts';
import { localKubectl } from '../support/drills/machines.ts';
import { enableEncryption } from '../support/encryption.ts';
import { reached } from '../support/interrupt/reached.ts';
import type { Breakpoint } from '../support/interrupt/ssh-shim.ts';
import { waitForResult } from '../support/lab-fixture.ts';
import { followTutorial } from '../support/tutorial.ts';
import { exclusive, labs } from '../support/use-lab.ts';

const { setup, fixture, shim, cpr, startWorker, startAndApprove, abort } = await followTutorial(
  exclusive(labs['kubeadm-3']),
);
const { lab } = fixture;
const rotation = ['--runbook=RotateEncryptionKey', '--param=keyName=key2'];
const sh = (node: string, script: string) => on(lab, node, 'bash', '-ec', script);
const configurations = () =>
  Promise.all(lab.masters.map((node) => sh(node, 'cat /etc/kubernetes/pki/encryption.yaml')));
const keysIn = (text: string): { name: string; secret: string }[] =>
  parse(text).resources[0].providers[0].aescbc.keys;
const createSecret = (name: string) =>
  `${localKubectl} create secret generic ${name} --from-literal=key=value`;
const script = (node: string, when: Breakpoint['when']) => ({
  script: 'run-step',
  address: lab.address(node),
  when,
});

/** The keys of the stored Secrets, read without the example's code. */
async function storedKeys(): Promise<string[]> {
  const etcdctl = `crictl exec $(crictl ps -q --name '^etcd$') etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt \
    --cert /etc/kubernetes/pki/etcd/peer.crt --key /etc/kubernetes/pki/etcd/peer.key`;
  const { kvs } = JSON.parse(await sh('master-0', `${etcdctl} get --prefix /registry/secrets/ -w json`));
  const names = (kvs as { value: string }[]).map(
    ({ value }) => /^k8s:enc:aescbc:v1:(\w+):/.exec(atob(value))?.[1] ?? 'none',
  );
  return [...new Set(names)].sort();
}

/** Each API server keeps writing a Secret and reading those of the others. It may be down, but must not fail to decrypt. */
async function whileInUse<T>(t: TestContext, work: () => Promise<T>): Promise<T> {
  const done = new AbortController();
  const failures: string[] = [];
  let successes = 0;
  // A get without a resource version is read from etcd, not from the API server's cache.
  const use = (node: string) =>
    `${localKubectl} annotate --overwrite secret ${node} at=$RANDOM && ${localKubectl} get secret plain ${lab.masters.join(' ')}`;
  const users = lab.masters.map(async (node) => {
    while (!done.signal.aborted) {
      const { code, stderr } = await lab.sh(node, ['bash', '-c', use(node)]);
      if (code === 0) successes++;
      else if (/internal error|transform|decrypt|no matching (key|prefix)|corrupt/i.test(stderr))
        failures.push(`${node}: ${stderr}`);
      await sleep(2000);
    }
  });
  const result = await work().finally(() => (done.abort(), Promise.all(users)));
  t.diagnostic(`${successes} rounds of writes and reads succeeded`);
  assert.deepEqual([failures, successes > 10], [[], true]);
  return result;
}

/** Returns once the run has started this step. */
async function untilStarted(id: string): Promise<void> {
  const hasStarted = async () => {
    const { steps, blocked } = await recoveryOf(fixture).query(stateQuery);
    assert.equal(blocked, undefined);
    return steps.some((step) => step.id === id && step.startedAt !== undefined) || 'not yet';
  };
  await waitUntil(`${id} has started`, hasStarted, { withinMs: 600_000 });
}

before(async () => {
  assert.equal(setup.code, 0, setup.stdout + setup.stderr);
  await sh('master-0', createSecret('plain'));
  await enableEncryption(lab);
  for (const node of lab.masters) await sh(node, createSecret(node));
  await startWorker();
});
afterEach(() => (shim.release(), fixture.endRecovery()));

test('an abort after two masters write with the new key restores the original configuration', async (t) => {
  const original = await configurations();
  const { outcome } = await whileInUse(t, async () => {
    await startAndApprove(...rotation);
    await untilStarted('verify-added-master-1');
    shim.holdAt(script('master-1', 'ended'));
    await reached(shim, recoveryOf(fixture));
    await sh('master-1', createSecret('written-meanwhile'));
    assert.ok((await storedKeys()).includes('key2'));
    await abort();
    shim.release();
    return await waitForResult(recoveryOf(fixture), 900_000);
  });
  assert.equal(outcome.status, 'aborted', outcome.sentence);
  assert.deepEqual([await configurations(), await storedKeys()], [original, ['1']]);
  await recordHistory(recoveryOf(fixture), 'custom-phases-aborted');
});

test('the key is rotated although the worker is killed during the copy and during a restart', async (t) => {
  const [old] = keysIn((await configurations())[0]!);
  const { outcome } = await whileInUse(t, async () => {
    shim.killAt({ script: 'copy-file', address: lab.address('master-1'), when: 'ended' });
    await startAndApprove(...rotation);
    await reached(shim, recoveryOf(fixture));
    shim.killAt(script('master-2', 'begun'));
    await startWorker();
    await reached(shim, recoveryOf(fixture));
    await startWorker();
    return await waitForResult(recoveryOf(fixture), 900_000);
  });
  assert.equal(outcome.status, 'healed', outcome.sentence);
  const [keys, ...others] = (await configurations()).map(keysIn);
  assert.deepEqual(
    [keys!.map(({ name }) => name), others, await storedKeys()],
    [['key2'], [keys, keys], ['key2']],
  );
  const shown = (await historyText(recoveryOf(fixture))) + (await cpr('report', []));
  const journals = await Promise.all(
    lab.masters.map((node) => sh(node, 'journalctl --no-pager -t control-plane-recovery -t sudo')),
  );
  for (const { secret } of [old!, keys![0]!])
    assert.ok(![shown, ...journals].some((text) => text.includes(secret)));
  await recordHistory(recoveryOf(fixture), 'custom-phases-healed');
  await assertHealthyAndClean(fixture);
  await cpr('recover', rotation, exitCodes.refused);
});
