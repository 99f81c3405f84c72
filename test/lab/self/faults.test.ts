import assert from 'node:assert/strict';
import { afterEach, test } from 'node:test';
import { mirrorPods } from '../../../lab/cluster/api/health.ts';
import { listCsrs } from '../../../lab/cluster/api/signing-requests.ts';
import { faultNamed } from '../../../lab/faults/index.ts';
import { submitRivalCsr } from '../../../lab/faults/kubelet/foreign-csrs.ts';
import { openLab } from '../../../lab/lab.ts';
import { sshConfigPath } from '../../../lab/node/ssh.ts';
import { run } from '../../../lib/process.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

const lab = await openLab();
assert.ok(lab, 'no lab is running; npm run test:lab starts one');
const options = { progress: silentProgress() };
const node = 'master-1';
let toHeal: string | undefined;

afterEach(async () => {
  if (toHeal !== undefined) await faultNamed(toHeal).healByForce(lab, node, options);
  toHeal = undefined;
});

test('kubelet-anonymous: the kubelet is unauthenticated and its mirror pods disappear, but etcd keeps running', async () => {
  const before = await etcdOf(node);
  const since = Math.floor(Date.now() / 1000);
  await breakWith('kubelet-anonymous');

  const journal = await output(`journalctl -u kubelet --since=@${since} -o cat`);
  assert.match(journal, /User "system:anonymous" cannot/);
  assert.match(journal, /cannot create certificate signing request: Unauthorized/);
  assert.deepEqual(await mirrorNames(), []);
  assert.deepEqual(await etcdOf(node), before);
  assert.equal(await output('ls /var/lib/kubelet/pki | grep -c ^kubelet-client || true'), '0\n');
  assert.match(
    await output('kubectl --kubeconfig=/etc/kubernetes/kubeconfig auth whoami 2>&1 || true'),
    /Unauthorized|must be logged in/,
  );

  await heal('kubelet-anonymous');
  assert.equal((await mirrorNames()).length, 4);
  assert.deepEqual(await etcdOf(node), before);
  const whoami =
    'kubectl --kubeconfig=/var/lib/kubelet/kubeconfig auth whoami -o jsonpath={.status.userInfo.username}';
  assert.equal(await output(whoami), `system:node:${node}`);
});

test('kubelet-anonymous: applying the fault twice keeps the first backup', async () => {
  await breakWith('kubelet-anonymous');
  await breakWith('kubelet-anonymous');
  await heal('kubelet-anonymous');
  assert.equal((await mirrorNames()).length, 4);
});

test('kubelet-stopped: the unit is inactive, but the stale mirror pods remain', async () => {
  await breakWith('kubelet-stopped');
  assert.equal(await output('systemctl is-active kubelet || true'), 'inactive\n');
  assert.equal((await mirrorNames()).length, 4);
});

test('ssh-closed: ssh exits with 255, even over an existing shared connection', async () => {
  const socket = `/tmp/cpr-test-${process.pid}.sock`;
  const shared = ['ssh', '-F', sshConfigPath(lab.settings), '-o', `ControlPath=${socket}`];
  // The control master keeps its output open. Redirect it, or this call would wait for the master to exit.
  await run(['bash', '-c', `${shared.join(' ')} -fNM ${node} >/dev/null 2>&1`]);
  assert.equal(
    (await run([...shared, node, 'true'])).code,
    0,
    'the shared connection works before the fault',
  );
  await breakWith('ssh-closed');
  assert.equal((await lab.ssh(node, ['true'])).code, 255);
  assert.equal((await run([...shared, node, 'true'])).code, 255);
});

test('rival-csr: a rival CSR for the node can be submitted at any time and stays pending', async () => {
  toHeal = 'rival-csr';
  const { uid } = await submitRivalCsr(lab, node);
  await breakWith('rival-csr');
  const pending = (await listCsrs(lab.api)).filter((csr) => csr.pending && csr.node === node);
  assert.equal(pending.length, 2);
  assert.ok(pending.some((csr) => csr.uid === uid));
});

test('etcd-member-stopped: only that member is unhealthy, and it rejoins with its data', async () => {
  await breakWith('etcd-member-stopped');
  await assert.rejects(lab.etcdctl(node, ['endpoint', 'health']));
  await lab.etcdctl('master-0', ['put', '/lab-test', 'written meanwhile']);
  await heal('etcd-member-stopped');
  assert.match(await lab.etcdctl(node, ['get', '/lab-test']), /written meanwhile/);
  await lab.etcdctl(node, ['del', '/lab-test']);
});

test('node-off: the node is unreachable, and the other two masters keep serving', async () => {
  await breakWith('node-off');
  assert.equal((await lab.ssh(node, ['true'])).code, 255);
  await assert.rejects(lab.sh(node, ['true']), /not running/);
  await lab.api.get('/readyz');
  assert.match(await lab.etcdctl('master-0', ['endpoint', 'health']), /is healthy/);
});

test('node-frozen: SSH connections hang', async () => {
  await breakWith('node-frozen');
  await assert.rejects(lab.ssh(node, ['true'], { timeoutMs: 1500 }), /timed out after 1.5 s/);
  await heal('node-frozen');
  assert.equal((await lab.ssh(node, ['true'])).code, 0);
});

async function breakWith(name: string): Promise<void> {
  toHeal = name;
  await faultNamed(name).break(lab!, node, options);
}

async function heal(name: string): Promise<void> {
  await faultNamed(name).healByForce(lab!, node, options);
  toHeal = undefined;
}

async function output(script: string): Promise<string> {
  const { code, stdout, stderr } = await lab!.sh(node, ['bash', '-c', script]);
  assert.equal(code, 0, stderr);
  return stdout;
}

async function mirrorNames(): Promise<string[]> {
  return (await mirrorPods(lab!.api)).filter((pod) => pod.node === node).map(({ name }) => name);
}

async function etcdOf(master: string): Promise<string[]> {
  const list = await lab!.containers(master);
  return list.filter(({ pod }) => pod === `etcd-${master}`).map(({ id, restarts }) => `${id} ${restarts}`);
}
