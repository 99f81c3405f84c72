import assert from 'node:assert/strict';
import { beforeEach, describe, it } from 'node:test';
import type { WorkflowFailedError } from '@temporalio/client';
import { failure } from '../../../../activities/common/failure.ts';
import type { NodeScriptCall } from '../../../../activities/connections/node/transport.ts';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { gatewayOf } from '../../../../client/temporal/gateway.ts';
import { valueOf } from '../../../../domain/cluster/reading.ts';
import { simulateCluster } from '../../../../sdk/testing.ts';
import { type HealthCheckResult, runbookQueue, triggeredCheckId } from '../../../../workflows/messages.ts';
import { writeRunbook } from '../../../support/custom-runbook.ts';
import { untilApprovalRequest, untilFinished, untilState } from '../../support/recoveries.ts';
import { cluster, serveCustomRunbooks } from './support/site.ts';

const days = "parameters: { days: { type: 'integer', min: 1, default: 7, description: 'Age of the logs' } }";

describe('the inputs of a custom runbook', () => {
  let calls: NodeScriptCall[];
  /** The result of `check.sh` on a master. */
  let check: (node: string) => Record<string, string>;
  let fullDisks: string[];
  let observing: Promise<void> | undefined;
  const changes = () => calls.filter(({ script }) => script === 'run-step.sh');
  beforeEach(() => void ([calls, check, fullDisks] = [[], () => ({ exitCode: '0' }), []]));

  const { client, load, recovery, cpr, approve, blockedWith, resolve, status } = serveCustomRunbooks({
    async observe({ withHosts, briefIfWell }) {
      await observing;
      const observation = simulateCluster('openshift');
      for (const master of observation.masters) {
        if (fullDisks.includes(master.name)) valueOf(master.host)!.fileSystems[0]!.freeBytes = 1024;
        if (!withHosts && !briefIfWell) delete master.host;
      }
      return observation;
    },
    usesPods: () => false,
    transportOf: () => ({
      run: async (call) => (calls.push(call), call.script === 'run-condition.sh' ? check(call.node) : {}),
    }),
  });
  function start(members: string, flags = '', expected: number = exitCodes.waiting) {
    load(writeRunbook(members));
    return cpr('recover', `--runbook Tune ${flags}`, expected);
  }

  it('include the host, for the plan and for a verification', async () => {
    const hasRoom =
      "{ description: 'there is room', check: (m) => m.host.value.fileSystems[0].freeBytes > 0 }";
    await start(
      `preflight: [${hasRoom}], steps: [step('a'), { ...verify, until: [${hasRoom}] }]`,
      '--node master-0',
    );
    await approve();
    assert.equal((await untilFinished(recovery())).outcome.status, 'healed');
  });

  it('include a severity only if the runbook declares one, so that other runs page like built-in ones', async () => {
    const severities = [];
    for (const members of ['', "severity: 'info'"]) {
      await start(members);
      severities.push((await untilApprovalRequest(recovery())).verdict?.severity);
      await recovery().terminate();
    }
    assert.deepEqual(severities, [undefined, 'info']);
  });

  it('include parameters, which the plan shows and the scripts receive', async () => {
    assert.match(await start(`${days}, preflight: [quiet]`, '--param days=3 --node master-0'), /days=3/);
    assert.match(await cpr('status', '-o wide', exitCodes.waiting), /days=3/);
    await cpr('recover', '--runbook Tune --param days=3', exitCodes.waiting);
    await cpr('recover', '--runbook Tune', exitCodes.refused);
    await approve();
    assert.equal(await status(), 'healed');
    assert.deepEqual(
      new Set(calls.map(({ input }) => input)),
      new Set(['export CPR_PARAM_DAYS=3; true\n', 'export CPR_PARAM_DAYS=3; echo done\n']),
    );
  });

  it('are checked by the command before a run starts', async () => {
    const { runId } = await recovery()
      .describe()
      .catch(() => ({ runId: '' }));
    for (const flags of [
      '--param days=0',
      '--param days=x',
      '--param day=1',
      '--param days',
      '--param days=1 --param days=2',
    ])
      await start(days, flags, exitCodes.usage);
    await cpr('recover', '--param days=1', exitCodes.usage);
    await cpr('recover', '--runbook EtcdSpace --param days=1', exitCodes.usage);
    assert.equal(
      (
        await recovery()
          .describe()
          .catch(() => ({ runId: '' }))
      ).runId,
      runId,
    );
  });

  const dryRun = (type: string, parameters: unknown) =>
    client()
      .workflow.execute(type, {
        workflowId: `recovery/${cluster}`,
        taskQueue: runbookQueue,
        args: [{ cluster, parameters, dryRun: true }],
      })
      .then(
        ({ outcome }) => outcome.reason ?? outcome.status,
        (error: WorkflowFailedError) => error.name,
      );

  it('are checked by a workflow that is started directly', async () => {
    load(writeRunbook(`${days}, preflight: [quiet]`));
    assert.equal(await dryRun('Tune', { days: 0 }), 'RunbookNotApplicable');
    assert.equal(await dryRun('Tune', { days: '$(id)' }), 'WorkflowFailedError');
    assert.equal(await dryRun('EtcdSpace', { days: 1 }), 'WorkflowFailedError');
    assert.deepEqual(calls, []);
    assert.equal(await dryRun('Tune', { days: 2 }), 'dry-run');
  });

  it('include script conditions, which are checked again after the approval', async () => {
    await start('preflight: [quiet]');
    check = (node) => {
      if (node === 'master-2') throw failure('NodeUnreachable', 'connection lost');
      return { exitCode: '0' };
    };
    await approve();
    const { outcome } = await recovery().result();
    assert.deepEqual([outcome.reason, changes()], ['PreflightCheckFailed', []]);
  });

  it('keep a script and its rollback from starting while a condition fails on another master', async () => {
    const rollback = "rollback: { script: 'undo.sh', description: 'undone', checkOthers: [quiet] }";
    await start(`steps: [step('a', { checkOthers: [quiet], ${rollback} }), verify]`);
    check = (node) =>
      node === 'master-2' && changes().length > 0 ? { exitCode: '1', output: 'busy' } : { exitCode: '0' };
    await approve();
    assert.equal((await blockedWith(/master-2: busy/)).stepId, 'run-a-master-1');
    await resolve('abort');
    await untilState(recovery(), ({ blocked }) => blocked?.stepId === 'run-a-master-0');
    assert.equal(changes().length, 1);
    check = () => ({ exitCode: '0' });
    await resolve('retry');
    assert.deepEqual(
      [await status(), changes().at(-1)?.args?.slice(0, 2)],
      ['aborted', ['master-0', 'rollback']],
    );
  });

  const gateway = () => gatewayOf({ client: client(), place: { address: '', namespace: 'default' } });
  const checkResult = (): Promise<HealthCheckResult> =>
    client().workflow.getHandle(triggeredCheckId(cluster)).result();
  const healthCheck = (...alerts: string[]) =>
    gateway().requestHealthCheck(cluster, 'alertmanager', alerts).then(checkResult);

  it('include a finding, which proposes it for that master until a person rejects the plan', async () => {
    load(writeRunbook(`${days}, proposeFor: { findings: ['DiskFull'] }`));
    assert.equal((await healthCheck('DiskFull')).recovery, undefined);
    fullDisks = ['master-1'];
    await cpr('diagnose', '', exitCodes.findings);
    const found = await healthCheck();
    assert.deepEqual(found.recovery?.custom, { runbook: 'Tune', findings: ['DiskFull'] }, found.notProposed);
    const { plan, verdict } = await untilApprovalRequest(recovery());
    assert.deepEqual([plan?.target, verdict?.severity, changes()], ['master-1', undefined, []]);
    await cpr('reject', '--reason test');
    await recovery().result();
    assert.match((await healthCheck()).notProposed ?? '', /rejected/);
  });

  it('include an alert that arrives while a check is running', async () => {
    load(writeRunbook("name: 'Late', proposeFor: { alerts: ['LogsGrowing'] }"));
    const arrived = Promise.withResolvers<void>();
    observing = arrived.promise;
    await gateway().requestHealthCheck(cluster, 'alertmanager', ['Other']);
    assert.deepEqual(await gateway().requestHealthCheck(cluster, 'alertmanager', ['LogsGrowing']), {
      started: false,
    });
    arrived.resolve();
    assert.equal((await checkResult()).recovery?.started, true);
  });

  it('include an alert, which proposes the first runbook that has a plan', async () => {
    const proposeFor = "proposeFor: { alerts: ['LogsGrowing'] }";
    load(
      writeRunbook(`name: 'Idle', select: () => false, ${proposeFor}`),
      writeRunbook(`name: 'Prune', ${proposeFor}`),
    );
    assert.equal((await healthCheck('Other')).recovery, undefined);
    assert.equal((await healthCheck('Other', 'LogsGrowing')).recovery?.started, true);
    assert.deepEqual([(await untilApprovalRequest(recovery())).runbook, changes()], ['Prune', []]);
  });
});
