import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ApprovalResponse } from '../../../domain/approvals/approval.ts';
import { approvalPayload } from '../../../domain/approvals/validate-response.ts';
import type { CommandResult } from '../../client/support/console.ts';
import { typeCommand } from '../support/approvals/command-line.ts';
import { sendResponse } from '../support/approvals/commands.ts';
import { hostSigned, makeApprovers } from '../support/approvals/signed-approvals.ts';
import { untilApprovalRequest, untilFinished } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

describe('cpr with signed approvals', { timeout: 540_000 }, () => {
  const approvers = makeApprovers();
  const recoveries = serveClusters(['cli-two', 'cli-wrong']);

  /** Runs a command as this user, with their own key by default. */
  async function runAs(by: string, line: string, key = by): Promise<CommandResult> {
    const env = {
      TEMPORAL_ADDRESS: recoveries.temporal.server.address,
      CPR_USER: by,
      CPR_SIGNING_KEY: approvers.keys.path(key),
    };
    return await typeCommand(line, env);
  }

  it('accepts one approval from the command line and one that was signed elsewhere and pasted, and allows approving again after a withdrawal', async () => {
    const { cluster } = hostSigned(recoveries, 'cli-two', approvers);
    const recovery = await recoveries.start(cluster, { requester: 'anna' });
    const { gate, digest = '' } = await untilApprovalRequest(recovery);
    const approve = `approve cli-two --digest ${digest.slice(0, 12)}`;

    const first = await runAs('anna', approve);
    assert.equal(first.code, 0, first.err);
    assert.match(first.out, /1 more needed/);
    const withdrawn = await runAs('anna', "withdraw cli-two --reason 'look at the disk first'");
    assert.equal(withdrawn.code, 0, withdrawn.err);
    const again = await runAs('anna', approve);
    assert.match(again.out, /1 more needed/, again.err);

    assert.ok(gate);
    const page = approvers.keys.write('page.json', approvalPayload(gate));
    const printed = await runAs('ben', `${approve} --reason 'read it too' --print --from ${page}`);
    assert.equal(printed.code, 0, printed.err);
    await sendResponse(recovery, JSON.parse(printed.out) as ApprovalResponse);
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    const principals = outcome.votes.flatMap(({ proof }) => proof?.principal ?? []);
    assert.deepEqual(new Set(principals), new Set(['anna', 'ben']));
  });

  it('explains why an approval is refused, and accepts a valid one', async () => {
    const { cluster } = hostSigned(recoveries, 'cli-wrong', approvers, {
      votes: { reversible: 1, irreversible: 1, breakGlass: 2 },
    });
    const recovery = await recoveries.start(cluster);
    const { digest = '' } = await untilApprovalRequest(recovery);
    const approve = `approve cli-wrong --digest ${digest.slice(0, 12)}`;
    for (const [by, key, reason] of [
      ['anna', 'ben', 'WrongSigner'],
      ['mallory', 'mallory', 'UnknownKey'],
      ['eve', 'eve', 'RevokedKey'],
    ] as const) {
      const { code, err } = await runAs(by, approve, key);
      assert.equal(code, 5, err);
      assert.match(err, new RegExp(`cpr explain ${reason}`));
    }
    assert.equal((await runAs('anna', approve)).code, 0);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });
});
