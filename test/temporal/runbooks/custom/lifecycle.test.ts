import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../../../activities/common/failure.ts';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { simulateCluster } from '../../../../sdk/testing.ts';
import { writeRunbook } from '../../../support/custom-runbook.ts';
import { until } from '../../support/processes.ts';
import { recordLast } from '../../support/record-history.ts';
import { untilApprovalRequest, untilFinished } from '../../support/recoveries.ts';
import { serveCustomRunbooks } from './support/site.ts';

describe('a custom runbook', () => {
  /** `master-0 run tune`, for each script that reached a node. */
  let calls: string[];
  let usesPods = false;
  let onCall: (call: string) => void;
  let faults: () => Parameters<typeof simulateCluster>[1];

  const observe = async () => simulateCluster('openshift', faults());
  async function run({ args = [] as string[] }) {
    calls.push(args.slice(0, 3).join(' '));
    onCall(calls.at(-1)!);
    return {};
  }

  const { client, load, recovery, cpr, approve, blockedWith, resolve, status } = serveCustomRunbooks({
    observe,
    usesPods: () => usesPods,
    transportOf: () => ({ run }),
  });

  function start(members = '', flags = '') {
    [calls, onCall, faults] = [[], () => {}, () => ({})];
    load(writeRunbook(members));
    return cpr('recover', `--runbook Tune ${flags}`, exitCodes.waiting);
  }
  function failAt(failing: string) {
    onCall = (call) => {
      if (call === failing) throw failure('NodeScriptFailed', 'disk full');
    };
  }

  it("holds the cluster's lock, runs under its own name, and is listed", async () => {
    assert.match(await start(), /Raise the limit\..*Tune the kernel on master-2/);
    await cpr('recover', '--runbook EtcdSpace', exitCodes.refused);
    assert.deepEqual(calls, []);
    await approve();
    const { outcome, report } = await untilFinished(recovery());
    assert.deepEqual([outcome.status, (await recovery().describe()).type], ['healed', 'Tune']);
    assert.deepEqual(calls, ['master-0 run tune', 'master-1 run tune', 'master-2 run tune']);
    assert.match(report, /Tune\/undo\.sh/);
    assert.match(await cpr('runs', '--runbook Tune'), / Tune /);
    await recordLast(client(), 'ListRunbooks', 'list-runbooks');
  });

  it('is named in the error if it did not load, or is misspelt', async () => {
    load(writeRunbook(), writeRunbook("name: 'Broken', steps: []"));
    assert.match(await cpr('recover', '--runbook Tume', exitCodes.usage), /Did you mean Tune\?/);
    assert.match(await cpr('recover', '--runbook Broken', exitCodes.usage), /was not loaded: Broken\.steps/);
  });

  it('rolls back in reverse order, but not beyond an irreversible step', async () => {
    await start("steps: [step('a'), step('b'), step('c', { rollback: 'impossible' }), step('d'), verify]");
    failAt('master-1 run b');
    await approve();
    await blockedWith(/disk full/);
    await resolve('abort');
    assert.equal(await status(), 'aborted');
    assert.deepEqual(calls.slice(6), ['master-1 rollback b', 'master-1 rollback a', 'master-0 rollback d']);
  });

  it('waits for a master to recover from its rollback before rolling back the next', async () => {
    await start();
    failAt('master-1 run tune');
    await approve();
    await blockedWith(/disk full/);
    let checks = 0;
    onCall = () => (faults = () => (checks++ === 0 ? {} : { 'master-1': 'etcd-data-lost' }));
    await resolve('abort');
    await until(() => checks >= 3);
    assert.equal(calls.at(-1), 'master-1 rollback tune');
    faults = () => ({});
    assert.deepEqual([await status(), calls.at(-1)], ['aborted', 'master-0 rollback tune']);
  });

  it('does not start a script if another master fails after the wait', async () => {
    await start("steps: [step('a'), step('b'), verify]");
    let checks = 0;
    onCall = () => (faults = () => (checks++ === 0 ? {} : { 'master-2': 'etcd-data-lost' }));
    await approve();
    assert.equal((await blockedWith(/etcd member on master-2/)).errorType, 'PreconditionFailed');
    assert.deepEqual(calls, ['master-0 run a']);
  });

  it('does not start a script after an abort during the wait for the other masters', async () => {
    await start("steps: [step('a'), step('b'), verify]");
    let checks = 0;
    onCall = () => (faults = () => (checks++, { 'master-2': 'etcd-data-lost' }));
    await approve();
    await until(() => checks > 0);
    await cpr('abort', '--reason test');
    [onCall, faults] = [() => {}, () => ({})];
    assert.deepEqual([await status(), calls], ['aborted', ['master-0 run a', 'master-0 rollback a']]);
  });

  it('is refused on a cluster that is reached through pods', async (t) => {
    load(writeRunbook());
    usesPods = true;
    t.after(() => (usesPods = false));
    assert.match(await cpr('recover', '--runbook Tune', exitCodes.refused), /reached through pods/);
  });

  it('does not go on to the next master if a verification fails', async () => {
    await start(
      "steps: [step('a'), { ...verify, timeoutSeconds: 1, until: [{ description: 'it works', check: (m) => m.no.such }] }]",
    );
    await approve();
    await blockedWith(/a condition of Tune failed/);
    assert.deepEqual(calls, ['master-0 run a']);
  });

  it('needs a new approval if a script changes before the first step', async () => {
    await start();
    load(writeRunbook('', { 'undo.sh': 'reboot\n' }));
    await approve();
    const { drifts } = await untilApprovalRequest(recovery(), 'plan-2');
    assert.deepEqual([drifts?.[0]?.why, calls], ['the code of Tune changed', []]);
  });

  it('is refused if it is removed before the first step', async () => {
    await start();
    load();
    await approve();
    const { outcome } = await recovery().result();
    assert.deepEqual(
      [outcome.reason, outcome.sentence, calls],
      ['RunbookUnavailable', 'The worker has no runbook Tune.', []],
    );
  });

  it('runs only approved scripts after it was removed or changed halfway', async () => {
    const members = "steps: [step('a'), step('b'), verify]";
    await start(members, '--node master-1');
    onCall = () => load();
    await approve();
    assert.match((await blockedWith(/no runbook Tune/)).advice, /approved version/);
    load(writeRunbook(members, { 'undo.sh': 'reboot\n' }));
    await resolve('retry');
    await blockedWith(/Tune .*has changed/);
    await resolve('abort');
    await blockedWith(/Tune\/undo\.sh has changed/);
    load(writeRunbook(members, { 'do.sh': 'echo fixed\n' }));
    await resolve('retry');
    const { outcome } = await recovery().result();
    assert.deepEqual([outcome.status, calls], ['aborted', ['master-1 run a', 'master-1 rollback a']]);
    assert.match(outcome.handOver!, /--runbook Tune --node master-1/);
  });
});
