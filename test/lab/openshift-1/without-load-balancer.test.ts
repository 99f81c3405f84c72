import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { openOpenShiftOutages } from '../support/rescue/openshift-outages.ts';
import { approve } from '../support/rescue/rescue-lab.ts';
import { exclusive, labs } from '../support/use-lab.ts';

const { lab, sh, ada, host, node, apply, expectRescued } = await openOpenShiftOutages(
  exclusive(labs['openshift-1']),
);

// The lab's load balancer hides an API server that is not ready. A single node usually has none.
const endpoint = 'api-int.lab.test';
await sh(
  node,
  `others=$(sed 's/ ${endpoint}//' /etc/hosts)
  printf '%s\\n' "$others" '${lab.address(node)} ${endpoint}' >/etc/hosts`,
);

test('a stopped kubelet is started before the restore, although the API server outlives etcd', async (t) => {
  await lab.kubectl(['create', 'configmap', 'in-the-backup']);
  await sh(node, 'mkdir -p /home/core/assets/backup');
  await lab.etcdctl(node, ['snapshot', 'save', '/home/core/assets/backup/snapshot_2026-01-01_000000.db']);
  await apply('etcd-all-corrupt');
  await apply('kubelet-stopped');
  const { stdout } = await ada.sh(`cpr diagnose ssh://${host()} -o json`);
  const codes = JSON.parse(stdout).findings.map(({ code }: Finding) => code);
  assert.ok(!codes.includes('ApiUnreachable'), 'the API server must still respond');

  const terminal = ada.start(`cpr rescue ${host()} --confirmation-wait 10s`);
  await approve(terminal, 'KubeletRestart');
  await approve(terminal, 'EtcdQuorumRestore');
  await expectRescued(t, ada, terminal);
  assert.match(await lab.kubectl(['get', 'configmaps']), /in-the-backup/);
});
