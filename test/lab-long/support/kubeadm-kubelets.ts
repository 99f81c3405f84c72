import assert from 'node:assert/strict';
import { after, afterEach, test, type TestContext } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import type { MasterCount } from '../../../lab/platforms.ts';
import { whileBroken } from '../../lab/support/broken.ts';
import { journalEntries, nodeNow } from '../../lab/support/checks/times.ts';
import { cpr, recoveryOf, runCpr, untilFindings } from '../../lab/support/cpr.ts';
import { reached } from '../../lab/support/interrupt/reached.ts';
import { makeSshShim } from '../../lab/support/interrupt/ssh-shim.ts';
import { waitForResult } from '../../lab/support/lab-fixture.ts';
import { startWriter } from '../../lab/support/writer.ts';
import { untilApprovalRequest } from '../../temporal/support/recoveries.ts';
import { ownFixture } from './kubelet-lab.ts';

const needsAttention = ({ severity }: Finding) => severity !== 'info';

/** A kubeadm lab with a worker and a writer, and what a user does about a kubelet there. */
export async function kubeletLab(masters: MasterCount) {
  const fixture = await ownFixture('kubeadm', undefined, masters);
  const { lab } = fixture;
  const shim = makeSshShim();
  const startWorker = () => fixture.startWorker({ path: shim.directory });
  const [writer] = await Promise.all([startWriter(lab), startWorker()]);
  afterEach(() => fixture.endRecovery());
  after(() => {
    writer.stop();
    shim.remove();
  });

  /** Waits until these are the only causes: `KubeletHung master-0`. */
  async function expectCauses(...expected: string[]): Promise<Finding[]> {
    const found = await untilFindings(fixture, `[${expected.join()}]`, (findings) => {
      const causes = findings.filter((one) => needsAttention(one) && !one.cause);
      return causes.map(({ code, node = '' }) => `${code} ${node}`.trim()).join() === expected.join();
    });
    return found.filter(needsAttention);
  }

  const recover = (exitCode: number, ...flags: string[]) =>
    cpr(fixture, ['recover', lab.name, '--by=ada', ...flags], exitCode);

  /** Proposes, approves and awaits a recovery. `killIn`: the worker is killed as this script begins, and as it ends. */
  async function repair(
    t: TestContext,
    node: string,
    killIn?: string,
  ): Promise<{ plan: Plan; shown: string; acts: string[] }> {
    const shown = await recover(exitCodes.waiting);
    const recovery = recoveryOf(fixture);
    const { digest, plan } = await untilApprovalRequest(recovery);
    assert.ok(digest && plan);
    const killAt = (when: 'begun' | 'ended') =>
      shim.killAt({ script: killIn!, when, address: lab.address(node) });
    if (killIn) killAt('begun');
    const approvedAt = nodeNow();
    // The command follows the run until it ends.
    const approving = runCpr(fixture, ['approve', lab.name, '--by=grace', `--digest=${digest.slice(0, 12)}`]);
    if (killIn) {
      await reached(shim, recovery);
      killAt('ended');
      await startWorker();
      await reached(shim, recovery);
      await startWorker();
    }
    const [{ outcome }] = await Promise.all([waitForResult(recovery), approving]);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    t.diagnostic(`${plan.runbook}: recovered ${(nodeNow() - approvedAt).toFixed(0)} s after approval`);
    const acts = (await journalEntries(lab, node, approvedAt)).map(({ message }) => message);
    return { plan, shown: shown.replaceAll(/\s+/g, ' '), acts };
  }

  const sh = (node: string, script: string) => on(lab, node, 'sh', '-ec', script);
  return { fixture, lab, writer, expectCauses, recover, repair, sh };
}

type KubeletLab = Awaited<ReturnType<typeof kubeletLab>>;

/** The incidents that run on one master and on three. */
export function testKubeletIncidents({ lab, writer, expectCauses, recover, repair, sh }: KubeletLab): void {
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
      const refusal = await recover(exitCodes.refused, '-o', 'json');
      await sh(node, `sed -i 's/--leader-elect=false/--leader-elect=true/' ${scheduler}`);
      assert.match(refusal, /ManifestChanged/);
      assert.deepEqual(
        new Set(refusal.match(/[\w.-]+(?= was modified)/g)),
        new Set(['kube-scheduler.yaml']),
        refusal,
      );

      const { plan, shown, acts } = await repair(t, node, 'issue-kubelet-certificate');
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
  });

  test('a hung kubelet is restarted', async (t) => {
    await whileBroken(lab, 'kubelet-hung', 'master-0', async () => {
      const containers = await lab.containers('master-0');
      await expectCauses('KubeletHung master-0');
      statesDowntime((await repair(t, 'master-0')).shown);
      assert.deepEqual(await lab.containers('master-0'), containers, 'every container kept running');
    });
  });

  test('with serverTLSBootstrap, the serving CSR is approved', async (t) => {
    await sh(
      node,
      `echo 'serverTLSBootstrap: true' >>/var/lib/kubelet/config.yaml; rm /var/lib/kubelet/pki/kubelet.*; systemctl restart kubelet`,
    );
    await expectCauses('CertificateRequestsWaiting');
    const { plan, shown } = await repair(t, node);
    assert.equal(plan.runbook, 'NodeCertificates');
    assert.doesNotMatch(JSON.stringify(plan), /openshift|`oc /i);
    statesDowntime(shown);
    assert.notEqual(await lab.kubectl(['logs', '-n', 'kube-system', `etcd-${node}`, '--tail=1']), '');
  });

  test('no acknowledged write was lost', async (t) => {
    const { acknowledged, failed, lost } = await writer.finish();
    t.diagnostic(`${acknowledged} acknowledged, ${failed.length} failed`);
    assert.ok(acknowledged > 100);
    assert.deepEqual(lost, []);
  });
}
