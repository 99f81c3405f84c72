import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { WorkflowUpdateFailedError } from '@temporalio/client';
import { CommandFailure, failureFrom } from '../../../client/failure.ts';
import { translate } from '../../../client/temporal/connection/errors.ts';
import { howToSign } from '../../../domain/approvals/statement-checks.ts';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import { refusalFailure } from '../../../workflows/engine/handlers/receive-message.ts';
import { fakeTemporal } from '../support/fake-temporal.ts';
import { run } from '../support/runs.ts';
import { named } from '../support/temporal.ts';

const request: RecoveryRequest = {
  cluster: 'lab',
  node: 'master-1',
  requester: 'anna@bastion',
  origin: 'cli',
};
const response = { gate: 'plan-1', nonce: 'n', decision: 'approve', by: 'anna', reason: 'read it' } as const;

function refusalText(refusal: Omit<Parameters<typeof refusalFailure>[0], 'refused'>) {
  const attempt = { place: { address: '', namespace: '' }, cluster: 'lab', doing: '' };
  const error = new WorkflowUpdateFailedError('failed', refusalFailure({ refused: 'Any', ...refusal }));
  const { what, next } = failureFrom(translate(error, attempt)).text;
  return [what, next];
}

describe('the Temporal gateway', () => {
  it('starts a recovery with the workflow ID that locks the cluster, and with a summary for the Web UI', async () => {
    const temporal = fakeTemporal();
    const started = await temporal.gateway.startRecovery(request, 'KubeletAuthRecovery');
    assert.deepEqual(started, {
      cluster: 'lab',
      workflowId: 'recovery/lab',
      runId: 'new-run',
      started: true,
    });
    const [type, options] = temporal.calls['start']![0] as [string, Record<string, unknown>];
    assert.equal(type, 'KubeletAuthRecovery');
    assert.equal(options['workflowId'], 'recovery/lab');
    assert.equal(options['taskQueue'], 'runbooks');
    assert.equal(options['workflowIdConflictPolicy'], 'FAIL');
    assert.match(String(options['staticSummary']), /master-1 in lab/);
    assert.ok(Buffer.byteLength(String(options['staticSummary'])) < 200);
    assert.match(String(options['staticDetails']), /changes nothing before its plan is approved/);
  });

  it('joins the open recovery if it is the same runbook', async () => {
    const temporal = fakeTemporal({ open: 'KubeletAuthRecovery' });
    const joined = await temporal.gateway.startRecovery(request, 'KubeletAuthRecovery');
    assert.equal(joined.started, false);
    assert.equal(joined.runId, run.runId);
  });

  it('refuses if another runbook is open on the cluster', async () => {
    const error = await failureOf(
      fakeTemporal({ open: 'EtcdRecovery' }).gateway.startRecovery(request, 'KubeletAuthRecovery'),
    );
    assert.equal(error.code, 'AnotherRecoveryOpen');
    assert.match(error.text.what, /^EtcdRecovery /);
  });

  it('refuses if the open recovery is for another node', async () => {
    const temporal = fakeTemporal({ open: 'KubeletAuthRecovery' });
    const error = await failureOf(
      temporal.gateway.startRecovery({ ...request, node: 'master-2' }, 'KubeletAuthRecovery'),
    );
    assert.equal(error.code, 'AnotherRecoveryOpen');
    assert.match(error.text.what, /KubeletAuthRecovery for master-1 is already open/);
  });

  it('starts nothing without a worker, and names the task queue', async () => {
    const temporal = fakeTemporal({ pollers: { runbooks: 0 } });
    const error = await failureOf(temporal.gateway.startRecovery(request, 'KubeletAuthRecovery'));
    assert.equal(error.code, 'NoWorker');
    assert.match(error.text.what, /queue cluster\/lab\./);
    assert.match(error.text.next ?? '', /clusters\.yaml .*lab/);
    assert.equal(temporal.calls['start'], undefined);
  });

  it("looks for workers on the cluster's shared queue", async () => {
    const shared = { 'shared/eu': ['lab'] };
    const served = fakeTemporal({ shared, pollers: { runbooks: 0, 'shared/eu': 0 } });
    assert.equal((await served.gateway.startRecovery(request, 'KubeletAuthRecovery')).started, true);
    const unserved = fakeTemporal({ shared, pollers: { runbooks: 0 } });
    const error = await failureOf(unserved.gateway.startRecovery(request, 'KubeletAuthRecovery'));
    assert.equal(error.code, 'NoWorker');
    assert.match(error.text.what, /queue shared\/eu\./);
  });

  it('names the server, not the worker, if the server is overloaded', async () => {
    const throttled = Object.assign(new Error('namespace rate limit exceeded'), { code: 8 });
    const failures = await Promise.all([
      failureOf(fakeTemporal({ describeQueue: grpc(4) }).gateway.diagnose('lab', { timeoutMs: 1000 })),
      failureOf(fakeTemporal({ describeQueue: grpc(8) }).gateway.diagnose('lab', { timeoutMs: 1000 })),
      failureOf(fakeTemporal({ update: throttled }).gateway.respond(run, response)),
    ]);
    for (const { text } of failures) {
      assert.match(text.what, /^Temporal at temporal\.test:7233 is overloaded/);
      assert.doesNotMatch(JSON.stringify(text), /worker|cluster\/cluster/);
    }
  });

  it('waits briefly for a new worker that the server does not list yet', async () => {
    const temporal = fakeTemporal({ appearsAfter: 6 });
    const started = await temporal.gateway.startRecovery(request, 'KubeletAuthRecovery');
    assert.equal(started.started, true);
    assert.ok(temporal.calls['describeTaskQueue']!.length > 6);
  });

  it('stops waiting for a worker on Ctrl-C', async () => {
    const temporal = fakeTemporal({ appearsAfter: Number.POSITIVE_INFINITY });
    const controller = new AbortController();
    const diagnosing = failureOf(
      temporal.gateway.diagnose('lab', { timeoutMs: 60_000, signal: controller.signal }),
    );
    setImmediate(() => controller.abort());
    assert.equal((await diagnosing).code, 'Cancelled');
    assert.equal(temporal.calls['start'], undefined);
  });

  it('ignores a worker that has not polled for minutes', async () => {
    const temporal = fakeTemporal({ pollers: { runbooks: 300, 'cluster/lab': 300 } });
    const error = await failureOf(temporal.gateway.diagnose('lab', { timeoutMs: 1000 }));
    assert.match(error.text.what, /queue runbooks and cluster\/lab/);
  });

  it('diagnoses without proposing a recovery', async () => {
    const temporal = fakeTemporal();
    await temporal.gateway.diagnose('lab', { timeoutMs: 1000 });
    const [type, options] = temporal.calls['start']![0] as [string, { args: unknown[]; workflowId: string }];
    assert.equal(type, 'HealthCheck');
    assert.deepEqual(options.args, [{ cluster: 'lab', propose: false, withinMs: 500 }]);
    assert.match(options.workflowId, /^diagnose\/lab\//);
  });

  it('times out a slow diagnosis, with exit code 7', async () => {
    const temporal = fakeTemporal({ result: () => new Promise(() => {}) });
    const error = await failureOf(temporal.gateway.diagnose('lab', { timeoutMs: 5 }));
    assert.equal(error.exitCode, 7);
  });

  it('stops waiting for a diagnosis on Ctrl-C', async () => {
    const temporal = fakeTemporal({ result: () => new Promise(() => {}) });
    const controller = new AbortController();
    const diagnosing = failureOf(
      temporal.gateway.diagnose('lab', { timeoutMs: 60_000, signal: controller.signal }),
    );
    setImmediate(() => controller.abort());
    assert.equal((await diagnosing).code, 'Cancelled');
  });

  it('reuses the update ID only for an identical approval', async () => {
    const temporal = fakeTemporal();
    await temporal.gateway.respond(run, response);
    await temporal.gateway.respond(run, response);
    await temporal.gateway.respond(run, { ...response, decision: 'reject' });
    const ids = temporal.calls['update']!.map(([, options]) => (options as { updateId: string }).updateId);
    assert.equal(ids[0], ids[1]);
    assert.notEqual(ids[0], ids[2]);
  });

  it('puts the reason for a refusal first, and drops hints that are meant for the Web UI', () => {
    const subject = {
      kind: 'vote',
      cluster: 'lab',
      workflow: '',
      firstRun: '',
      plan: '',
      nonce: '',
    } as const;
    assert.deepEqual(
      refusalText({ expected: howToSign(subject), hint: 'signing', sentence: 'Already approved.' }),
      ['Already approved.', undefined],
    );
    assert.deepEqual(refusalText({ expected: '{"gate":"plan-1"}', hint: 'payload', sentence: 'Too long.' }), [
      'Too long.',
      undefined,
    ]);
    assert.deepEqual(refusalText({ expected: 'Abort it instead.', sentence: 'It has started.' }), [
      'It has started.',
      'Abort it instead.',
    ]);
  });

  const errors: [what: string, error: Error, code: string, exitCode: number][] = [
    [
      'a refused approval',
      updateFailed('The nonce does not match this approval request.', 'WrongNonce'),
      'RefusedByRun',
      5,
    ],
    ['no recovery', named('WorkflowNotFoundError'), 'NoRecovery', 1],
    ['a missing namespace', named('NamespaceNotFoundError'), 'NamespaceNotFound', 1],
    ['an unreachable server', grpc(14), 'TemporalUnreachable', 1],
    ['a timeout', grpc(4), 'NoWorker', 1],
    ['a queue without a worker', grpc(9), 'NoWorker', 1],
    ['a wrong API key', grpc(16), 'NotAuthenticated', 4],
    ['a run that is overloaded with queries', grpc(8), 'NoWorker', 1],
    ['a missing role', grpc(7), 'NotAuthorized', 4],
  ];
  for (const [what, error, code, exitCode] of errors) {
    it(`reports ${what} as ${code}`, async () => {
      const failed = await failureOf(fakeTemporal({ update: error }).gateway.respond(run, response));
      assert.equal(failed.code, code);
      assert.equal(failed.exitCode, exitCode);
      assert.notEqual(failed.text.what, '');
    });
  }

  it('passes on the reason and message of a refusal', async () => {
    const error = updateFailed('The nonce does not match this approval request.', 'WrongNonce');
    const failed = await failureOf(fakeTemporal({ update: error }).gateway.respond(run, response));
    assert.equal(failed.text.reason, 'WrongNonce');
    assert.equal(failed.text.what, 'The nonce does not match this approval request.');
  });

  it('shows the innermost message of a failed diagnosis, and recognizes a cluster that is unknown to the worker', async () => {
    const inner = Object.assign(new Error('the inventory lists no cluster lab'), { type: 'UnknownCluster' });
    const activity = Object.assign(new Error('Activity task failed', { cause: inner }), {
      name: 'ActivityFailure',
    });
    const error = Object.assign(new Error('Workflow execution failed', { cause: activity }), {
      name: 'WorkflowFailedError',
    });
    const temporal = fakeTemporal({ result: () => Promise.reject(error) });
    const failed = await failureOf(temporal.gateway.diagnose('lab', { timeoutMs: 1000 }));
    assert.equal(failed.code, 'UnknownCluster');
    assert.equal(failed.text.what, 'the inventory lists no cluster lab');
  });
});

describe('the schedule of a cluster', () => {
  it('is created once; overlapping and missed health checks are skipped', async () => {
    const temporal = fakeTemporal();
    assert.equal(await temporal.gateway.schedule.set('lab', 300_000), 'created');
    const [options] = temporal.calls['schedule.create']![0] as [Record<string, unknown>];
    assert.equal(options['scheduleId'], 'health-check/lab');
    const { intervals } = options['spec'] as { intervals: { every: number; offset: number }[] };
    assert.equal(intervals.length, 1);
    assert.equal(intervals[0]?.every, 300_000);
    assert.ok(intervals[0].offset > 0 && intervals[0].offset < 300_000);
    assert.deepEqual(options['policies'], { overlap: 'SKIP', catchupWindow: '1m', pauseOnFailure: false });
    assert.deepEqual((options['action'] as { args: unknown }).args, [{ cluster: 'lab', propose: true }]);
  });

  it('is changed if it exists with another interval, and stays paused if it was', async () => {
    const temporal = fakeTemporal({ scheduleEvery: 60_000 });
    assert.equal(await temporal.gateway.schedule.set('lab', 300_000), 'changed');
    const [updated] = temporal.calls['schedule.update']![0] as [{ state: { paused: boolean } }];
    assert.equal(updated.state.paused, true);
  });

  it('gets an offset if an older version created it, and is then left unchanged', async () => {
    const temporal = fakeTemporal({ scheduleEvery: 300_000 });
    assert.equal(await temporal.gateway.schedule.set('lab', 300_000), 'changed');
    assert.equal(await temporal.gateway.schedule.set('lab', 300_000), 'already so');
    assert.equal(temporal.calls['schedule.update']?.length, 1);
  });

  it('is reported as missing if it does not exist', async () => {
    const error = await failureOf(fakeTemporal().gateway.schedule.show('lab'));
    assert.equal(error.code, 'NoSchedule');
  });
});

async function failureOf(work: Promise<unknown>): Promise<CommandFailure> {
  const error: unknown = await work.then(
    () => assert.fail('expected a failure'),
    (thrown: unknown) => thrown,
  );
  assert.ok(error instanceof CommandFailure, String(error));
  return error;
}

function grpc(code: number): Error {
  const cause = Object.assign(new Error(`code ${code}`), { code });
  return Object.assign(new Error('it failed', { cause }), { name: 'ServiceError' });
}

function updateFailed(message: string, type: string): Error {
  const cause = Object.assign(new Error(message), { name: 'ApplicationFailure', type });
  return Object.assign(new Error('Workflow Update failed', { cause }), { name: 'WorkflowUpdateFailedError' });
}
