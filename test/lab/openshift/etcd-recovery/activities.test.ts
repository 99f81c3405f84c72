import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Decrypter } from 'age-encryption';
import { takeSnapshot } from '../../../../activities/cluster/etcd/snapshot.ts';
import { pauseRemediators, resumeRemediators } from '../../../../activities/cluster/platform/remediators.ts';
import { isFailure } from '../../../../activities/common/failure.ts';
import { createSshTransport } from '../../../../activities/connections/node/ssh-transport.ts';
import { renewCertificates } from '../../../../activities/etcd-recovery/certificates.ts';
import {
  quarantineEtcd,
  removeMember,
  restoreEtcd,
} from '../../../../activities/etcd-recovery/change-member.ts';
import { copySnapshot } from '../../../../activities/etcd-recovery/copy.ts';
import { forceRedeployment } from '../../../../activities/etcd-recovery/redeploy.ts';
import { scriptHashes } from '../../../../activities/shell/scripts.ts';
import { memberId } from '../../../../domain/cluster/etcd/member-id.ts';
import { certificateSecrets } from '../../../../domain/cluster/etcd/names.ts';
import type { EtcdParameters } from '../../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { SHORT_ROLLOUTS } from '../../../../lab/platform/delays.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { loadInventory, realClusters } from '../../../../worker/config/inventory.ts';
import { memberLines, revisionOf, untilSettled, untilThreeVoters } from '../../support/etcd/operator.ts';
import { useLab } from '../../support/use-lab.ts';

const lab = await useLab({ platform: 'main', delays: SHORT_ROLLOUTS });
const progress = silentProgress();

const clusters = realClusters(await loadInventory(lab.inventory));
const connection = clusters[lab.name] ?? assert.fail('the lab is in its inventory');
const transport = createSshTransport(connection);
const { signal } = new AbortController();
const access = { cluster: connection, transport, signal };
const copies = mkdtempSync(join(tmpdir(), 'cpr-copies-'));
after(() => rmSync(copies, { recursive: true }));

const NODE = 'master-2';
const recipient = connection.snapshots?.recipient ?? assert.fail('the lab has a key for copies');
await untilSettled(lab, 2);
const parameters = await parametersFor(NODE);

interface ListedMember {
  id: string;
  peerUrls: string[];
}

async function parametersFor(node: string): Promise<EtcdParameters> {
  const lines = await memberLines(lab, 'master-0');
  const members = new Map(lines.map((line) => line.split(', ')).map((parts) => [parts[2] ?? '', parts]));
  const of = (name: string): ListedMember => {
    const [id = '', , , peers = ''] = members.get(name) ?? assert.fail(`${name} is a member`);
    return { id, peerUrls: peers.split(',') };
  };
  const status = await lab.etcdctl('master-0', ['-w', 'fields', 'member', 'list']);
  const [, cluster = ''] = /"ClusterID" : (\d+)/.exec(status) ?? [];
  const { metadata } = await lab.api.get<{ metadata: { uid: string } }>(`/api/v1/nodes/${node}`);
  const pin = (name: string) => ({ node: name, memberId: of(name).id, peerUrls: of(name).peerUrls });
  return {
    runId: 'er-acts-1',
    scripts: scriptHashes(),
    clusterId: memberId(cluster, 'decimal') ?? '',
    cause: 'data-lost',
    strategy: 'replace',
    operator: 'revision-gated',
    target: { node, nodeUid: metadata.uid, addresses: [lab.address(node)], member: of(node) },
    executor: pin('master-0'),
    survivors: [pin('master-0'), pin('master-1')],
    certificates: { cure: 'drop-from-all-certs', secrets: certificateSecrets(node) },
    overrides: 'absent',
    remediators: [
      { kind: 'MachineHealthCheck', namespace: 'openshift-machine-api', name: 'control-plane' },
      { kind: 'NodeHealthCheck', namespace: '', name: 'control-plane' },
    ],
    recipient,
  };
}

test('a snapshot is taken, verified, and copied with encryption that only the private key can decrypt', async () => {
  const snapshot = await takeSnapshot({ transport, signal }, parameters);
  assert.equal(snapshot.changed, true);
  const { stdout } = await lab.sh('master-0', ['stat', '-c', '%a %s', snapshot.path]);
  assert.equal(stdout.trim(), `600 ${snapshot.bytes}`);
  assert.equal((await takeSnapshot({ transport, signal }, parameters)).changed, false);
  const left = await lab.sh('master-0', ['sh', '-c', 'ls -A /var/lib/etcd']);
  assert.doesNotMatch(left.stdout, /cpr-snapshot/, 'no temporary file remains in the data directory');

  const here = { ...connection, snapshots: { directory: copies, recipient, keep: { copies: 1 } } };
  const copying = { cluster: here, transport, signal };
  const { path, changed } = await copySnapshot(copying, parameters, snapshot);
  assert.equal(changed, true);
  const encrypted = readFileSync(path);
  assert.match(encrypted.toString('latin1', 0, 30), /^age-encryption\.org\/v1\n/);
  assert.equal(encrypted.includes('/kubernetes.io/secrets'), false);
  const decrypter = new Decrypter();
  decrypter.addIdentity(readFileSync(join(lab.dir, 'snapshots.identity'), 'utf8').trim());
  const plain = await decrypter.decrypt(encrypted);
  assert.equal(createHash('sha256').update(plain).digest('hex'), snapshot.sha256);
  assert.equal((await copySnapshot(copying, parameters, snapshot)).changed, false);
});

const neverStop = () => Promise.resolve(false);

test("remediators are paused with the run's ID, and resumed", async () => {
  const paused = await pauseRemediators(access, parameters, neverStop);
  assert.equal(paused.changed, true);
  const path = '/apis/machine.openshift.io/v1beta1/namespaces/openshift-machine-api/machinehealthchecks';
  const read = () => lab.api.get<{ metadata: { annotations?: object } }>(`${path}/control-plane`);
  assert.match(JSON.stringify((await read()).metadata.annotations), /cluster.x-k8s.io\/paused.*er-acts-1/);
  assert.equal((await pauseRemediators(access, parameters, neverStop)).changed, false);
  assert.equal((await resumeRemediators(access, parameters)).changed, true);
  assert.doesNotMatch(JSON.stringify((await read()).metadata), /paused/);
});

test('current certificates are not renewed', async () => {
  const before = await revisionOf(lab);
  assert.equal((await renewCertificates(access, parameters)).changed, false);
  assert.equal(await revisionOf(lab), before);
});

test('data is quarantined, and can be restored while its member is still listed', async () => {
  const { directory, changed } = await quarantineEtcd({ transport, signal }, parameters);
  assert.equal(changed, true);
  const { stdout } = await lab.sh(NODE, ['ls', directory]);
  assert.match(stdout, /^member$/m);
  assert.equal((await restoreEtcd({ transport, signal }, parameters)).changed, true);
  await untilThreeVoters(lab, 'master-0');
  const left = await lab.sh(NODE, ['ls', '-A', '/var/lib/etcd']);
  assert.doesNotMatch(left.stdout, /quarantine/);
});

test('only the failed member is removed, its data cannot be restored, and its replacement with the same name is kept', async () => {
  await untilSettled(lab, 2);
  const fresh = { ...(await parametersFor(NODE)), runId: 'er-acts-2' };
  await faultNamed('etcd-data-lost').break(lab, NODE, { progress });
  const removed = await removeMember({ transport, signal }, fresh);
  assert.equal(removed.changed, true);
  assert.equal((await removeMember({ transport, signal }, fresh)).changed, false);
  await assert.rejects(restoreEtcd({ transport, signal }, fresh), (error) =>
    isFailure(error, 'MemberRemoved'),
  );
  await untilThreeVoters(lab, 'master-0', 15);
  assert.equal((await removeMember({ transport, signal }, fresh)).changed, false);
  const members = await memberLines(lab, 'master-0');
  assert.equal(members.length, 3);
  assert.ok(members.every((line) => !line.startsWith(fresh.target.member?.id ?? 'none')));
});

test('a redeployment is forced only once per run', async () => {
  await untilSettled(lab, 2);
  const before = await revisionOf(lab);
  assert.equal((await forceRedeployment(access, parameters)).changed, true);
  assert.equal((await forceRedeployment(access, parameters)).changed, false);
  await untilSettled(lab, before + 1, 15);
});
