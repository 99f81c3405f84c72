import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../../../client/failure.ts';
import type { Gateway } from '../../../../client/gateway.ts';
import type { AbortRequest, RecoveryRequest } from '../../../../domain/run/run.ts';
import { recoveries } from '../../../../domain/runbooks/index.ts';
import { cpr } from '../../support/console.ts';
import { run, runThrough } from '../../support/runs.ts';
import { acting, ended, observing, waiting } from '../../support/states.ts';

describe('cpr recover', () => {
  it('returns at the approval request, and shows the plan and how to respond', async () => {
    const { code, out } = await cpr('recover lab', runThrough(observing(), waiting()));
    assert.equal(code, 6);
    assert.match(
      out,
      /^ {4}1 {2}Back up the kubelet's credentials\n[^]*^ ! {2}3 {2}Approve the kubelet CSR$/m,
    );
    assert.match(out, /^ {2}cpr approve lab\n/m);
    assert.match(out, /plan 3f9a0b12c4d5/);
    assert.match(out, /cpr reject lab --reason/);
    assert.match(out, /http:\/\/ui\.test\/namespaces\/default\/workflows\/recovery%2Flab\//);
  });

  it('records the current user as the requester', async () => {
    const { gateway, requests } = recorded(runThrough(waiting()));
    await cpr('recover lab --node master-1', gateway);
    await cpr('recover lab --by eva', gateway);
    assert.deepEqual(requests, [
      { cluster: 'lab', node: 'master-1', requester: 'anna@bastion', origin: 'cli' },
      { cluster: 'lab', requester: 'eva', origin: 'cli' },
    ]);
  });

  it('passes quorum loss options to a new run, but not to an open one', async () => {
    const { gateway, requests } = recorded(runThrough(waiting()));
    const line = 'recover lab --way copy --off master-1,master-2 --set-back master-0';
    assert.match((await cpr(line, gateway)).err, /cannot accept new\s+options[^]*--supersede/);
    await cpr(line, { ...gateway, newestRun: async () => undefined });
    const restore = { way: 'copy', setBack: ['master-0'], off: ['master-1', 'master-2'] };
    assert.deepEqual(
      requests.map((request) => request.restore),
      [restore],
    );
  });

  it('rejects an unknown --way, and quorum loss options for another runbook', async () => {
    assert.match((await cpr('recover lab --way best')).err, /--way .*as-they-are/);
    assert.match(
      (await cpr('recover lab --runbook EtcdSpace --set-back a')).err,
      /--set-back .*EtcdQuorumRestore/,
    );
  });

  it('lists the available runbooks for an unknown one', async () => {
    const { code, err } = await cpr('recover lab --runbook Etcd');
    assert.equal(code, 2);
    for (const { name } of recoveries) assert.match(err, new RegExp(name));
  });

  it('reports that it joined the open recovery', async () => {
    const gateway = { ...runThrough(waiting()), startRecovery: async () => ({ ...run, started: false }) };
    const { code, err } = await cpr('recover lab', gateway);
    assert.equal(code, 6);
    assert.match(err, /Joined/);
  });

  it('shows the plan and exits if a dry run joins an open recovery', async () => {
    const gateway = { ...runThrough(acting()), startRecovery: async () => ({ ...run, started: false }) };
    const { code } = await cpr('recover lab --dry-run', gateway);
    assert.equal(code, 0);
  });

  it('starts its own recovery after joining a dry run', async () => {
    const { gateway, requests } = recorded(runThrough(ended('dry-run'), waiting()));
    const { code } = await cpr('recover lab', gateway);
    assert.equal(requests.length, 2);
    assert.equal(code, 6);
  });

  it('follows the recovery until it finishes with --wait', async () => {
    const gateway = runThrough(waiting(), acting(), ended('healed'));
    const { code, err, out } = await cpr('recover lab --wait', gateway);
    assert.equal(code, 0);
    assert.match(err, /04:03:59 {2}Approved by anna@bastion/);
    assert.match(out, /lab: recovered/);
  });

  it('prints every event once', async () => {
    const gateway = runThrough(waiting(), acting(), acting(), acting(), ended('healed'));
    const { err } = await cpr('recover lab --wait', gateway);
    assert.equal(err.match(/Approved by anna@bastion/g)?.length, 1);
  });

  it('prints one JSON object and nothing else', async () => {
    const { out, err } = await cpr('recover lab -o json', runThrough(observing(), waiting()));
    const printed = JSON.parse(out) as { workflowId: string; state: { phase: string } };
    assert.equal(printed.workflowId, 'recovery/lab');
    assert.equal(printed.state.phase, 'waiting-for-approval');
    assert.equal(err, '');
  });

  it('stops following after --timeout, and reports that the recovery continues', async () => {
    const { code, err } = await cpr('recover lab --timeout 20ms', runThrough(observing()));
    assert.equal(code, 7);
    assert.match(err, /The recovery continues/);
  });

  it('explains why a failed run has no result', async () => {
    const terminated = failure('RunFailed', { what: 'The workflow was terminated externally.' });
    const gateway: Partial<Gateway> = {
      ...runThrough(observing()),
      newestRun: async () => ({ ...run, status: 'TERMINATED' }),
      state: () => Promise.reject(failure('NoWorker', { what: 'No worker responded.' })),
      result: () => Promise.reject(terminated),
    };
    const { code, err } = await cpr('recover lab', gateway);
    assert.equal(code, 1);
    assert.match(err, /terminated externally/);
  });
});

describe('cpr recover --supersede', () => {
  it('ends the waiting run, then starts a new one', async () => {
    const { gateway, requests } = recorded(runThrough(waiting()));
    const superseded: AbortRequest[] = [];
    const statuses = ['RUNNING', 'RUNNING', 'COMPLETED'];
    const { code, err } = await cpr("recover lab --supersede --reason 'wrong node'", {
      ...gateway,
      newestRun: async () => ({ ...run, status: statuses.length > 1 ? statuses.shift()! : statuses[0]! }),
      supersede: async (_run, request) => {
        assert.deepEqual(requests, [], 'a run was started while the lock was held');
        superseded.push(request);
        return 'The run is being superseded.';
      },
    });
    assert.equal(code, 6, err);
    assert.match(err, /is being superseded/);
    const [sent] = superseded;
    assert.deepEqual([sent?.by, sent?.reason, sent?.kind], ['anna@bastion', 'wrong node', 'supersede']);
    assert.equal(requests.length, 1);
  });

  it('does not end a run that has started its steps, and suggests what to do instead', async () => {
    const { gateway, requests } = recorded(runThrough(acting()));
    const { code, err } = await cpr("recover lab --supersede --reason 'x'", gateway);
    assert.equal(code, 5);
    assert.match(err, /already started/);
    assert.match(err, /cpr abort lab/);
    assert.deepEqual(requests, []);
  });

  it('just starts a run if no run is open', async () => {
    const { gateway, requests } = recorded(runThrough(waiting()));
    const { code } = await cpr("recover lab --supersede --reason 'x'", {
      ...gateway,
      newestRun: async () => undefined,
    });
    assert.equal(code, 6);
    assert.equal(requests.length, 1);
  });

  it('requires --reason, which is not allowed on its own', async () => {
    assert.equal((await cpr('recover lab --supersede')).code, 2);
    assert.equal((await cpr("recover lab --reason 'x'")).code, 2);
  });
});

function recorded(gateway: Partial<Gateway>): { gateway: Partial<Gateway>; requests: RecoveryRequest[] } {
  const requests: RecoveryRequest[] = [];
  const startRecovery: Gateway['startRecovery'] = async (request) => {
    requests.push(request);
    return { ...run, started: true };
  };
  return { gateway: { ...gateway, startRecovery }, requests };
}
