import { test } from 'node:test';
import { correctedOutages, rolledBackOutages } from '../../faults/outages.ts';
import { openOutageLab } from '../../support/rescue/outage-lab.ts';
import { labs } from '../../support/use-lab.ts';

const { lab, sh, record, breakAll, expectRepaired } = await openOutageLab(labs['kubeadm-3']);

test('one plan enables the kubelet on every master, although the first has no quorum', async (t) => {
  await breakAll(correctedOutages['a disabled kubelet']);
  await expectRepaired(t, 'ConfigurationRepair');
});

test("one plan rolls back an edit of every master's etcd manifest", async (t) => {
  await record();
  await breakAll(rolledBackOutages['a misspelled flag of etcd']);
  await expectRepaired(t, 'ConfigurationRollback');
});

test('one plan restores the node name of every master, although etcd has no quorum yet', async (t) => {
  await breakAll({
    inject: 'echo "$HOSTNAME.example.test" >/etc/hostname',
    cause: /hostname of master-0 changed/,
  });
  // Otherwise, it is a matter of timing whether etcd has finished starting when the rescue looks.
  const pauseEtcd = 'for _ in $(seq 90); do pkill -STOP -x etcd && exit; sleep 1; done; exit 1';
  await Promise.all(lab.masters.map((node) => sh(node, pauseEtcd)));
  await expectRepaired(t, 'ConfigurationRepair');
});
