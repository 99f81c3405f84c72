import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect, type PeerCertificate } from 'node:tls';
import { parse } from 'yaml';
import { openApi } from '../../../lab/cluster/api/client.ts';
import { mirrorPods } from '../../../lab/cluster/api/health.ts';
import { approvePending, listCsrs } from '../../../lab/cluster/api/signing-requests.ts';
import { CPR_USER } from '../../../lab/cluster/install.ts';
import { faultNamed } from '../../../lab/faults/index.ts';
import { submitRivalCsr } from '../../../lab/faults/kubelet/foreign-csrs.ts';
import { type Lab, labUp, openLab } from '../../../lab/lab.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { auditEvents } from '../support/checks/audit-log.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

const lab = await running();
const progress = silentProgress();

test('every master runs four static pods, and each mirror pod has the hash of the running pod', async () => {
  const mirrors = await mirrorPods(lab.api);
  assert.equal(mirrors.length, 12);
  for (const node of lab.masters) {
    const sandboxes = await runningHashes(lab, node);
    assert.equal(sandboxes.size, 4, node);
    for (const { name, hash, ready } of mirrors.filter((pod) => pod.node === node)) {
      assert.equal(hash, sandboxes.get(name), name);
      assert.ok(ready, `${name} is Ready`);
    }
  }
});

test('the audit log records writes with their user, and omits Lease renewals', async () => {
  const name = `audit-${process.pid}-${Date.now()}`;
  const path = '/api/v1/namespaces/default/configmaps';
  await lab.api.send('POST', path, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
  await lab.api.send('DELETE', `${path}/${name}`);
  const events = await auditEvents(lab);
  const ours = events.filter((event) => event.name === name || event.requestURI.endsWith(name));
  assert.ok(ours.some(({ verb, user }) => verb === 'delete' && user === 'system:admin'));
  assert.ok(events.some(({ verb, resource }) => verb === 'create' && resource === 'configmaps'));
  assert.equal(events.filter(({ resource, user }) => resource === 'leases' && user !== CPR_USER).length, 0);
});

test("the audit log also records reads by cpr's identity, which uses a token and no certificate", async () => {
  const since = new Date().toISOString();
  const { users } = parse(readFileSync(join(lab.dir, 'cpr.kubeconfig'), 'utf8')) as {
    users: { user: Record<string, string> }[];
  };
  const user = users[0]?.user ?? {};
  assert.deepEqual(Object.keys(user), ['token']);
  const cpr = openApi(lab.settings, lab.pki.read('kube-apiserver-server-ca.crt'), {
    token: user['token'] ?? '',
  });
  await cpr.get('/api/v1/nodes/master-0');
  const reads = await auditEvents(lab, { user: CPR_USER, since });
  assert.ok(reads.some(({ verb, name }) => verb === 'get' && name === 'master-0'));
  await assert.rejects(cpr.get('/api/v1/secrets'), /403/);
});

for (const [serverName, names] of Object.entries({
  'api-int.lab.test': 'DNS:api-int.lab.test',
  'api.lab.test': 'DNS:api.lab.test',
  localhost: 'DNS:localhost, IP Address:127.0.0.1',
  'localhost-recovery': 'DNS:localhost-recovery',
})) {
  test(`for server name ${serverName}, the API server presents a certificate with only the matching names`, async () => {
    const { certificate, error } = await handshake(lab, serverName);
    assert.equal(certificate.subjectaltname, names);
    assert.equal(error, undefined);
  });
}

test("at a master's address, the API server presents a certificate that does not include that address", async () => {
  const { certificate, error } = await handshake(lab, undefined);
  assert.match(certificate.subjectaltname ?? '', /^DNS:kubernetes,.*IP Address:172\.30\.0\.1$/);
  assert.match(error ?? 'trusted', /ALTNAME_INVALID/);
});

test('a client CSR for an existing node is not approved automatically', async () => {
  const { name, uid } = await submitRivalCsr(lab, 'master-2');
  try {
    assert.deepEqual(await approvePending(lab.api, { clientsOf: [] }), []);
    assert.deepEqual(await approvePending(lab.api, { clientsOf: ['master-1'] }), []);
    const filed = (await listCsrs(lab.api)).find((csr) => csr.name === name);
    assert.equal(filed?.uid, uid);
    assert.ok(filed.pending);
    assert.equal(filed.node, 'master-2');
  } finally {
    await faultNamed('rival-csr').healByForce(lab, 'master-2', { progress });
  }
  assert.ok(!(await listCsrs(lab.api)).some((csr) => csr.name === name));
});

test('a second lab up reuses the running lab', async () => {
  const messages: string[] = [];
  await labUp({ progress: { ...progress, say: (text) => messages.push(text) } });
  assert.deepEqual(messages, ['The lab is already up.']);
});

async function running(): Promise<Lab> {
  const open = await openLab();
  assert.ok(open, 'no lab is running; npm run test:lab starts one');
  return open;
}

interface Sandbox {
  labels: Record<string, string>;
  annotations: Record<string, string>;
  state: string;
}

/** Maps each pod name to the hash of the manifest that its sandbox was created from. */
async function runningHashes(of: Lab, node: string): Promise<Map<string, string>> {
  const { stdout } = await of.sh(node, ['crictl', '--timeout=60s', 'pods', '-o', 'json']);
  const { items } = JSON.parse(stdout) as { items: Sandbox[] };
  const ready = items.filter(({ state }) => state === 'SANDBOX_READY');
  return new Map(
    ready.map(({ labels, annotations }) => [
      labels['io.kubernetes.pod.name'] ?? '',
      annotations['kubernetes.io/config.hash'] ?? '',
    ]),
  );
}

/** The certificate that master-0's API server presents for this name, and the validation error, if any. */
function handshake(
  of: Lab,
  serverName: string | undefined,
): Promise<{ certificate: PeerCertificate; error: string | undefined }> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      host: of.address('master-0'),
      port: 6443,
      ca: of.pki.read('kube-apiserver-server-ca.crt'),
      ...(serverName === undefined ? {} : { servername: serverName }),
      rejectUnauthorized: false,
    });
    socket.on('error', reject);
    socket.on('secureConnect', () => {
      const error = socket.authorized ? undefined : String(socket.authorizationError);
      resolve({ certificate: socket.getPeerCertificate(), error });
      socket.end();
    });
  });
}
