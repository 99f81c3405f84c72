import assert from 'node:assert/strict';
import { after, afterEach, type TestContext } from 'node:test';
import { isFixedBy } from '../../../../domain/diagnosis/causes.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { silentProgress } from '../../../../lab/host/progress.ts';
import type { MasterCount } from '../../../../lab/platforms.ts';
import { cpr, recoveryOf, runCpr, untilFindings } from '../../../lab/support/cpr.ts';
import { reached } from '../../../lab/support/interrupt/reached.ts';
import { makeSshShim, type SshShim } from '../../../lab/support/interrupt/ssh-shim.ts';
import { waitForResult } from '../../../lab/support/lab-fixture.ts';
import { stepTimes, untilEtcdApprovalRequest } from '../../support/etcd-recoveries.ts';
import { ownFixture } from '../../support/kubelet-lab.ts';

type Breakpoint = Parameters<SshShim['killAt']>[0];

/** A kubeadm lab on which a person diagnoses, recovers and approves with `cpr`. */
export async function openEtcdLab(masters: MasterCount, votes: object = {}) {
  const etcd = { quorumAwayFor: '0s', seenFor: '0s' };
  const fixture = await ownFixture(
    'kubeadm',
    (cluster) => Object.assign(cluster.policy!, { etcd, votes }),
    masters,
  );
  const { lab } = fixture;
  const shim = makeSshShim();
  after(() => shim.remove());
  afterEach(() => fixture.endRecovery());
  const startWorker = () => fixture.startWorker({ path: shim.directory });
  let worker = await startWorker();
  const current = () => recoveryOf(fixture);
  return {
    lab,
    break: (fault: string, node = 'master-0') =>
      faultNamed(fault).break(lab, node, { progress: silentProgress() }),

    /** Waits until the diagnosis names the runbook, starts the recovery, and returns its approval request. */
    async propose(t: TestContext, runbook: string, ...flags: string[]) {
      await untilFindings(
        fixture,
        `fixed by ${runbook}`,
        ([first]) => first !== undefined && isFixedBy(runbook, first),
      );
      await runCpr(fixture, ['recover', lab.name, '--by=ada', '--timeout=1s', ...flags]);
      const state = await untilEtcdApprovalRequest(current());
      t.diagnostic(await cpr(fixture, ['recover', lab.name], 6));
      assert.equal(state.runbook, runbook);
      return state;
    },

    /** Approves as these people, kills the worker at each breakpoint, and expects a recovery. */
    async complete(t: TestContext, people: string[], ...breakpoints: Breakpoint[]) {
      const { digest } = await untilEtcdApprovalRequest(current());
      if (breakpoints[0]) shim.killAt(breakpoints[0]);
      for (const by of people)
        await cpr(fixture, ['approve', lab.name, `--digest=${digest}`, `--by=${by}`, '--reason=as planned']);
      for (const next of [...breakpoints, undefined].slice(1)) {
        await reached(shim, current());
        await worker.kill();
        if (next) shim.killAt(next);
        worker = await startWorker();
      }
      const result = await waitForResult(current());
      t.diagnostic(stepTimes(result.state));
      assert.equal(result.outcome.status, 'healed', result.outcome.sentence);
      await lab.kubectl(['create', 'configmap', `proof-${result.state.plan?.pins.runId}`]);
      return result;
    },
  };
}
