import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { gatewayOf } from '../../../client/temporal/gateway.ts';
import { azureApi } from '../../../client/triggers/azure/api.ts';
import { recoveryWorkflowId } from '../../../workflows/messages.ts';
import { damageMemberData, healthyEtcd } from '../../activities/simulator/etcd/state.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import {
  addressIn,
  idIn,
  patchCommand,
  postCommand,
  runDocumentedCommand,
} from '../../client/triggers/azure/documented-commands.ts';
import { serve, type TestServer } from '../../client/triggers/support/serve.ts';
import { abort, approve } from '../support/approvals/commands.ts';
import { type Recovery, untilApprovalRequest } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';
import { testInventory } from '../support/workers.ts';

const subscription = '0b1f6471-1bf0-4dda-aec3-cb9272f09590';
const pathOf = (name: string) =>
  `/subscriptions/${subscription}/resourceGroups/prod/providers/Microsoft.RedHatOpenShift/openShiftClusters/${name}`;
const task = { properties: { maintenanceTask: 'EtcdRecovery' } };

const names = ['aro-healed', 'aro-healthy', 'aro-ten', 'aro-other', 'aro-strangers', 'aro-text'];

describe('the admin API on a real Temporal server', { concurrency: 3, timeout: 540_000 }, () => {
  const recoveries = serveClusters(names);
  const { clusters } = testInventory(names);
  for (const [name, cluster] of Object.entries(clusters))
    cluster.azure = { resourceId: pathOf(name), location: 'westeurope' };
  const cleanups: (() => unknown)[] = [];
  let fromHere: TestServer;
  let strict: TestServer;

  before(async () => {
    const { client, server } = recoveries.temporal;
    const gateway = gatewayOf({ client, place: { address: server.address, namespace: 'default' } });
    const test = { after: (end: () => unknown) => void cleanups.push(end) };
    const many = { burst: 10_000, perSecond: 10_000 };
    const options = { apis: [azureApi], clusters, gateway, limits: { address: many, caller: many } };
    fromHere = await serve(test, { ...options, triggers: { fromThisHost: true } });
    strict = await serve(test, options);
  });
  after(async () => {
    for (const end of cleanups.toReversed()) await end();
  });

  const type = (command: string, cluster: string) =>
    runDocumentedCommand(command, { port: fromHere.port, subscription, group: 'prod', cluster });

  function runAt(address: string, cluster: string): Recovery {
    const { client } = recoveries.temporal;
    return client.workflow.getHandle(recoveryWorkflowId(cluster), idIn(address)) as Recovery;
  }

  /** Polls like a client that knows only the response format. */
  async function poll(address: string) {
    const { pathname, search } = new URL(address);
    for (;;) {
      const { status, body } = await fromHere.ask('GET', `${pathname}${search}`, { token: null });
      assert.equal(status, 200, JSON.stringify(body));
      if (body.status !== 'InProgress') return body;
      await sleep(200);
    }
  }

  function newestRun(cluster: string) {
    return recoveries.temporal.client.workflow.getHandle(recoveryWorkflowId(cluster)).describe();
  }

  it('the documented command requests approval, and its operation succeeds once a person has approved', async () => {
    recoveries.host(damageMemberData(healthyEtcd('aro-healed')));
    const { head, body } = await type(patchCommand, 'aro-healed');
    assert.match(head, /^HTTP\/1.1 200 /);
    assert.equal(JSON.parse(body).properties.provisioningState, 'AdminUpdating');
    const address = addressIn(head);
    assert.ok(address.startsWith(`https://localhost:${fromHere.port}/subscriptions/`), address);
    const run = runAt(address, 'aro-healed');
    const { requester } = await untilApprovalRequest(run);
    assert.match(requester, /^this host \(/);
    const { pathname, search } = new URL(address);
    const open = await fromHere.ask('GET', `${pathname}${search}`, { token: null });
    assert.equal(open.body.status, 'InProgress');
    assert.equal(open.body.properties.next, 'cpr approve aro-healed');
    const end = poll(address);
    await approve(run);
    const { status, endTime, error } = await end;
    assert.deepEqual([status, error], ['Succeeded', undefined]);
    assert.ok(Date.parse(endTime) > 0);
    const resource = await fromHere.ask('GET', `${pathOf('aro-healed')}?api-version=admin`, { token: null });
    assert.equal(resource.body.properties.provisioningState, 'Succeeded');
  });

  it('the operation of a refused run fails with the reason', async () => {
    recoveries.host(healthyEtcd('aro-healthy'));
    const { head } = await type(patchCommand, 'aro-healthy');
    const { status, error } = await poll(addressIn(head));
    assert.deepEqual([status, error.code], ['Failed', 'EtcdHealthy']);
    assert.match(error.message, /`cpr diagnose`/);
  });

  it('ten concurrent requests and a later one all join the same run', async () => {
    recoveries.host(damageMemberData(healthyEtcd('aro-ten')));
    const path = `${pathOf('aro-ten').toUpperCase()}?api-version=admin`;
    const ask = () => fromHere.ask('PATCH', path, { token: null, body: task });
    const answers = await Promise.all(Array.from({ length: 10 }, ask));
    answers.push(await ask());
    assert.deepEqual([...new Set(answers.map(({ status }) => status))], [200]);
    const [address, ...others] = new Set(answers.map(({ headers }) => headers['azure-asyncoperation']));
    assert.deepEqual(others, []);
    const run = runAt(String(address), 'aro-ten');
    await untilApprovalRequest(run);
    await abort(run);
    await run.result();
    assert.equal((await newestRun('aro-ten')).runId, idIn(String(address)), 'no other run was queued');
  });

  it('while another runbook is open, the response names it', async () => {
    const { cluster } = recoveries.host(brokenCluster('aro-other'));
    const other = await recoveries.start(cluster);
    await untilApprovalRequest(other);
    const path = `${pathOf('aro-other')}?api-version=admin`;
    const { status, body } = await fromHere.ask('PATCH', path, { token: null, body: task });
    assert.deepEqual([status, body.error.code], [409, 'RequestNotAllowed']);
    assert.match(body.error.message, /KubeletAuthRecovery is already open on aro-other/);
    await abort(other);
  });

  it('an unauthenticated caller cannot start a run', async () => {
    recoveries.host(damageMemberData(healthyEtcd('aro-strangers')));
    const path = `${pathOf('aro-strangers')}?api-version=admin`;
    const forwarded = { 'x-forwarded-for': '192.0.2.7' };
    const answers = [
      // The inventory does not allow it from this host.
      await strict.ask('PATCH', path, { token: null, body: task }),
      await strict.ask('PATCH', path, { token: 'not-the-token-of-the-portal', body: task }),
      // The request comes from this host, but a proxy forwarded it.
      await fromHere.ask('PATCH', path, { token: null, body: task, headers: forwarded }),
    ];
    for (const { status, body } of answers) {
      assert.deepEqual([status, body.error.code], [403, 'Forbidden']);
      assert.deepEqual(Object.keys(body.error), ['code', 'message', 'target']);
    }
    await assert.rejects(newestRun('aro-strangers'), { name: 'WorkflowNotFoundError' });
    const { status } = await strict.ask('PATCH', path, { body: task });
    assert.equal(status, 200, 'the portal is accepted with its token');
  });

  it('the POST endpoint responds with instructions in plain text', async () => {
    recoveries.host(damageMemberData(healthyEtcd('aro-text')));
    const { head, body } = await type(postCommand, 'aro-text');
    assert.match(head, /^content-type: text\/plain/im);
    assert.match(body, /^EtcdRecovery on aro-text started: recovery\/aro-text\./);
    assert.match(body, /^ {2}cpr approve aro-text$/m);
    const [, address = ''] = /^ {2}(https:.*)$/m.exec(body) ?? [];
    const run = runAt(address, 'aro-text');
    await untilApprovalRequest(run);
    await abort(run, { by: 'ada', reason: 'only asked' });
    const { status, error } = await poll(address);
    assert.deepEqual([status, error.code], ['Failed', 'AbortedByHuman']);
    assert.match(error.message, /only asked/);
  });
});
