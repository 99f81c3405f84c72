import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { whileBroken } from '../../faults/broken.ts';
import { assertHealthyAndClean } from '../checks/end-state.ts';
import { journalEntries, nodeNow } from '../checks/times.ts';
import { cpr } from '../cpr.ts';
import type { Breakpoint } from '../interrupt/ssh-shim.ts';
import type { KubeadmLab } from './kubeadm-lab.ts';

/** Runs the runbook under continuous writes. `acts` is what it wrote to the node's journal. */
export function repair(
  t: TestContext,
  { lab, propose, complete, losingNoWrite }: KubeadmLab,
  [runbook, node]: [string, string],
  ...breakpoints: Breakpoint[]
) {
  return losingNoWrite(t, async () => {
    const { plan, shown } = await propose(t, runbook);
    const approvedAt = nodeNow();
    await complete(t, ...breakpoints);
    const acts = (await journalEntries(lab, node, approvedAt)).map(({ message }) => message);
    return { plan: plan!, shown, acts };
  });
}

/** The incidents that run on one master and on three. */
export function testKubeletIncidents(kubeadm: KubeadmLab): void {
  const { fixture, lab, expectCauses, sh } = kubeadm;
  const node = lab.masters.at(-1)!;
  const statesDowntime = (shown: string) =>
    assert.equal(shown.includes('Downtime: this is the only master'), lab.masters.length === 1);

  test('a lost certificate is signed once, despite rewritten manifests and a worker that is killed twice', async (t) => {
    await whileBroken(lab, 'kubelet-certificate-missing', node, async () => {
      const containers = await lab.containers(node);
      const found = await expectCauses(`KubeletClientCredentialLost ${node}`);
      assert.doesNotMatch(JSON.stringify(found), /kubernetes\/kubeconfig|kubelet\/kubeconfig|super-admin/);

      const scheduler = '/etc/kubernetes/manifests/kube-scheduler.yaml';
      await sh(
        node,
        `sed -i 's/--leader-elect=true/--leader-elect=false/' ${scheduler}; touch /etc/kubernetes/manifests/*`,
      );
      const refusal = await cpr(fixture, ['recover', lab.name, '-o', 'json'], exitCodes.refused);
      await sh(node, `sed -i 's/--leader-elect=false/--leader-elect=true/' ${scheduler}`);
      assert.match(refusal, /ManifestChanged/);
      assert.deepEqual(
        new Set(refusal.match(/[\w.-]+(?= was modified)/g)),
        new Set(['kube-scheduler.yaml']),
        refusal,
      );

      const issuing = { script: 'issue-kubelet-certificate', address: lab.address(node) };
      const { plan, shown, acts } = await repair(
        t,
        kubeadm,
        ['KubeletAuthRecovery', node],
        { ...issuing, when: 'begun' },
        { ...issuing, when: 'ended' },
      );
      assert.doesNotMatch(
        JSON.stringify(plan.steps),
        /openshift|kubernetes\/kubeconfig|kubelet\/kubeconfig/i,
      );
      statesDowntime(shown);
      assert.deepEqual(
        acts.map((act) => act.split(/\W/)[0]),
        ['backed', 'issued', 'linked', 'restarted', 'concluded'],
      );
      assert.deepEqual(await lab.containers(node), containers, 'every container kept running');
      await expectCauses();
    });
    await assertHealthyAndClean(fixture);
  });

  test('a hung kubelet is restarted', async (t) => {
    await whileBroken(lab, 'kubelet-hung', 'master-0', async () => {
      const containers = await lab.containers('master-0');
      await expectCauses('KubeletHung master-0');
      statesDowntime((await repair(t, kubeadm, ['KubeletRestart', 'master-0'])).shown);
      assert.deepEqual(await lab.containers('master-0'), containers, 'every container kept running');
    });
    await assertHealthyAndClean(fixture);
  });

  test('with serverTLSBootstrap, the serving CSR is approved', async (t) => {
    await sh(
      node,
      `echo 'serverTLSBootstrap: true' >>/var/lib/kubelet/config.yaml; rm /var/lib/kubelet/pki/kubelet.*; systemctl restart kubelet`,
    );
    await expectCauses('CertificateRequestsWaiting');
    const { plan, shown } = await repair(t, kubeadm, ['NodeCertificates', node]);
    assert.doesNotMatch(JSON.stringify(plan), /openshift|`oc /i);
    statesDowntime(shown);
    assert.notEqual(await lab.kubectl(['logs', '-n', 'kube-system', `etcd-${node}`, '--tail=1']), '');
    await assertHealthyAndClean(fixture);
  });
}
