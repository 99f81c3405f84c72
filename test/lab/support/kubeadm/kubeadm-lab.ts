import assert from 'node:assert/strict';
import { after, afterEach, type TestContext } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { isCause } from '../../../../domain/diagnosis/causes/causes.ts';
import type { Finding } from '../../../../domain/diagnosis/finding.ts';
import { chooseRunbook } from '../../../../domain/runbooks/choose-runbook.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { recordHistory } from '../../../temporal/support/record-history.ts';
import { cpr, recoveryOf, runCpr, untilFindings } from '../cpr.ts';
import { stepTimes, untilEtcdApprovalRequest } from '../etcd/recoveries.ts';
import { reached } from '../interrupt/reached.ts';
import { type Breakpoint, makeSshShim } from '../interrupt/ssh-shim.ts';
import { useFixture } from '../kubelet-lab.ts';
import { waitForResult, type WorkerOptions } from '../lab-fixture.ts';
import type { LabRequest } from '../use-lab.ts';
import { startWriter } from '../writer.ts';

export type KubeadmLab = Awaited<ReturnType<typeof openKubeadmLab>>;

const shortWaits = { reobserveEvery: '5s', damping: '0s', etcd: { quorumAwayFor: '0s', seenFor: '5s' } };

const causesIn = (findings: Finding[]) => findings.filter((one) => one.severity !== 'info' && isCause(one));

/** A kubeadm lab with a worker, on which a person diagnoses, recovers and approves with `cpr`. */
export async function openKubeadmLab(
  request: LabRequest,
  policy: object = {},
  options: WorkerOptions = {},
  entry: object = {},
) {
  const fixture = await useFixture(request, (cluster) =>
    Object.assign(cluster, { policy: { ...cluster.policy, ...shortWaits, ...policy } }, entry),
  );
  const { lab } = fixture;
  const shim = makeSshShim();
  after(() => shim.remove());
  afterEach(() => fixture.endRecovery());
  const current = () => recoveryOf(fixture);
  let worker = await fixture.startWorker({ path: shim.directory, ...options });

  async function restartWorker(more: WorkerOptions = {}): Promise<void> {
    await worker.kill();
    worker = await fixture.startWorker({ path: shim.directory, ...options, ...more });
  }

  /** Waits until these are the only causes that need attention: `KubeletHung master-0`. */
  async function expectCauses(...expected: string[]): Promise<Finding[]> {
    const found = await untilFindings(fixture, `[${expected.join()}]`, (findings) => {
      const causes = causesIn(findings).map(({ code, node = '' }) => `${code} ${node}`.trim());
      return causes.join() === expected.join();
    });
    return causesIn(found);
  }

  /** Waits until the diagnosis names the runbook. `cpr recover` must then choose it, and ask for approval. */
  async function propose(t: TestContext, runbook: string, ...flags: string[]) {
    await untilFindings(
      fixture,
      `fixed by ${runbook}`,
      (findings) => chooseRunbook(findings)?.runbook.name === runbook,
    );
    const command = runbook === 'Cleanup' ? 'clean' : 'recover';
    await runCpr(fixture, [command, lab.name, '--by=ada', '--timeout=1s', ...flags]);
    const state = await untilEtcdApprovalRequest(current());
    const shown = await cpr(fixture, [command, lab.name], exitCodes.waiting);
    t.diagnostic(shown);
    assert.equal(state.runbook, runbook);
    return { ...state, shown: shown.replaceAll(/\s+/g, ' ') };
  }

  /** Gives the plan as many approvals as it needs. */
  async function approve(): Promise<void> {
    const { digest, gate } = await untilEtcdApprovalRequest(current());
    for (const by of ['grace', 'barbara'].slice(0, gate?.votesNeeded))
      await cpr(fixture, ['approve', lab.name, `--digest=${digest}`, `--by=${by}`, '--reason=as planned']);
  }

  /** Waits for the run to end with this status. */
  async function expectOutcome(t: TestContext, status = 'healed') {
    const result = await waitForResult(current());
    t.diagnostic(stepTimes(result.state));
    assert.equal(result.outcome.status, status, result.outcome.sentence);
    await lab.kubectl(['create', 'configmap', `proof-${result.state.plan?.pins.runId}`]);
    await recordHistory(current(), `kubeadm-${lab.masters.length}-${result.state.runbook}-${status}`);
    return result;
  }

  /** Approves, kills the worker at each breakpoint, and expects a recovery. */
  async function complete(t: TestContext, ...breakpoints: Breakpoint[]) {
    if (breakpoints[0]) shim.killAt(breakpoints[0]);
    await approve();
    for (const next of [...breakpoints, undefined].slice(1)) {
      await reached(shim, current());
      if (next) shim.killAt(next);
      await restartWorker();
    }
    return expectOutcome(t);
  }

  /** Approves, and returns while the run is at the breakpoint. `shim.release` continues it. */
  async function approveUntil(breakpoint: Breakpoint): Promise<void> {
    shim.holdAt(breakpoint);
    await approve();
    await reached(shim, current());
  }

  /** Runs `work` under continuous writes, none of which may be lost. */
  async function losingNoWrite<T>(t: TestContext, work: () => Promise<T>): Promise<T> {
    const writer = await startWriter(lab);
    t.after(() => writer.stop());
    const result = await work();
    const { acknowledged, failed, lost } = await writer.finish();
    t.diagnostic(`${acknowledged} writes were acknowledged, ${failed.length} failed`);
    assert.deepEqual([acknowledged > 20, lost], [true, []]);
    return result;
  }

  return {
    fixture,
    lab,
    shim,
    current,
    worker: () => worker,
    sh: (node: string, script: string) => on(lab, node, 'bash', '-ec', script),
    apply: (fault: string, node = 'master-0') =>
      faultNamed(fault).break(lab, node, { progress: silentProgress() }),
    restartWorker,
    expectCauses,
    propose,
    approve,
    approveUntil,
    expectOutcome,
    complete,
    losingNoWrite,
  };
}
