import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { stagedPath } from '../../../../domain/run/choices/restore.ts';
import type { Inspection } from '../../../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import { afterOutage, type MasterState, on, snapshotFile } from '../../../support/etcd/quorum.ts';
import {
  abort,
  approve,
  sendResponse,
  supersede,
  unsignedResponse,
} from '../../support/approvals/commands.ts';
import { type Recovery, untilApprovalRequest, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const id = 'staged-0123456789ab';
const supplied = { node: 'master-0', restore: { snapshot: stagedPath(id) } };
const sent = { ...supplied, staged: { id } };
const unsent = (bytes = 4128) => ({
  ...supplied,
  dryRun: true,
  staged: { id, expected: { bytes, revision: 70_000 } },
});

const endings: Record<string, (run: Recovery) => Promise<unknown>> = {
  healed: (run) => approve(run, 'plan-1', 'ada').then(() => approve(run)),
  rejected: async (run) =>
    sendResponse(run, unsignedResponse((await untilApprovalRequest(run)).gate!, 'grace', 'reject')),
  aborted: (run) => untilApprovalRequest(run).then(() => abort(run)),
  superseded: (run) => untilApprovalRequest(run).then(() => supersede(run)),
  expired: async () => {},
  refused: async () => {},
};

describe('a staged snapshot', { concurrency: 4, timeout: 300_000 }, () => {
  const recoveries = serveClusters([...Object.keys(endings), 'supplied', 'stays', 'checked']);

  function host(name: string, state: MasterState) {
    const simulator = recoveries.host(afterOutage(name, state));
    const start = (request: object) => recoveries.start({ name }, request, 'EtcdQuorumRestore');
    return {
      simulator,
      start,
      outcomeOf: async (request: object) => (await untilFinished(await start(request))).outcome,
      removals: () => simulator.calls.filter((call) => call === 'discardStagedSnapshot').length,
    };
  }

  for (const [status, end] of Object.entries(endings))
    it(`is removed when the run ends as ${status}`, async () => {
      const { simulator, start, removals } = host(status, status === 'refused' ? 'runs' : 'corrupt');
      if (status === 'expired') simulator.cluster.policy.gateDeadlineMs = 1000;
      simulator.intercept('surveyEtcd', async (perform) => {
        const inspection = (await perform()) as Inspection;
        on(inspection, 0).snapshots = [snapshotFile({ path: stagedPath(id), hosts: ['10.78.0.11'] })];
        return inspection;
      });
      const run = await start(sent);
      await end(run);
      assert.deepEqual([(await untilFinished(run)).outcome.status, removals()], [status, 1]);
    });

  it('is not assumed for a file that a person named', async () => {
    const { outcomeOf, removals } = host('supplied', 'runs');
    assert.deepEqual([(await outcomeOf(supplied)).reason, removals()], ['EtcdHasQuorum', 0]);
  });

  it('is named in the outcome if it cannot be removed', async () => {
    const { simulator, outcomeOf } = host('stays', 'runs');
    simulator.fail('discardStagedSnapshot', 'PreconditionFailed');
    assert.match((await outcomeOf(sent)).handOver ?? '', /may still be on master-0.*rm -rf \S+staged-0123/);
  });

  it('is checked from its record before it is sent, but only in a dry run', async () => {
    assert.match(
      (await host('checked', 'runs').outcomeOf(unsent())).handOver ?? '',
      /single objects.*out of scope/,
    );
    const { simulator, start, outcomeOf } = host('checked', 'corrupt');
    assert.equal((await outcomeOf(unsent())).status, 'dry-run');
    assert.match((await outcomeOf(unsent(2 ** 50))).sentence, /restore needs/);
    simulator.cluster.policy.approvals = 'none';
    assert.equal((await outcomeOf(unsent())).reason, 'ApprovalsNotConfigured');
    await assert.rejects((await start({ ...unsent(), dryRun: false })).result());
  });
});
