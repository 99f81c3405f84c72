import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { describe, it } from 'node:test';
import type { DemoEnvironment } from '../../../client/commands/demo/environment.ts';
import { createNarrator } from '../../../client/commands/demo/narrator.ts';
import { demoContext, waitForDecision } from '../../../client/commands/demo/run-command.ts';
import { saveReport } from '../../../client/commands/demo/run-demo.ts';
import { chooseScenario } from '../../../client/commands/demo/scenario.ts';
import type { Context } from '../../../client/context.ts';
import type { Gateway } from '../../../client/gateway.ts';
import type { Lab } from '../../../lab/lab.ts';
import { cpr, fakeConsole, type FakeConsole } from '../support/console.ts';
import { run, runThrough } from '../support/runs.ts';
import { acting, waiting } from '../support/states.ts';

describe('approval in the demo', () => {
  it('is given by pressing a, ignoring other keys', async () => {
    const { context } = contextWith({ keys: ['x', ' ', '\r', 'a'] });
    assert.equal(await waitForDecision(context, temporal(waiting()), run), 'a key');
  });

  for (const keys of [['q'], ['x', 'q'], []]) {
    it(`is canceled by ${JSON.stringify(keys)}, and nothing is approved`, async () => {
      const { context } = contextWith({ keys });
      await assert.rejects(waitForDecision(context, temporal(waiting()), run), { code: 'Cancelled' });
    });
  }

  it('can be given in the browser', async () => {
    const { context } = contextWith({ keys: 'never' });
    assert.equal(await waitForDecision(context, temporal(waiting(), waiting(), acting()), run), 'elsewhere');
  });

  it('is canceled by Ctrl-C', async () => {
    const { context, terminal } = contextWith({ keys: 'never' });
    setTimeout(terminal.interrupt, 10);
    await assert.rejects(waitForDecision(context, temporal(waiting()), run));
  });
});

describe('the demo', () => {
  it('narrates on stdout for text output, and on stderr for JSON output', () => {
    for (const output of ['text', 'json'] as const) {
      const { context, terminal } = contextWith({ keys: [] }, output);
      const narrator = createNarrator(context);
      narrator.chapter('The beginning');
      narrator.say('Once upon a time.');
      demoContext(context, environment).io.out('printed by a command\n');
      const [narration, untouched] =
        output === 'text' ? [terminal.out(), terminal.err()] : [terminal.err(), terminal.out()];
      assert.match(narration, /1\. The beginning {2}at 0\.0 s\n {3}Once upon a time\.\nprinted by a command/);
      assert.equal(untouched, '');
    }
  });

  it('saves its report under a name that sorts by time', async () => {
    const path = await saveReport('# Incident\n', new Date('2026-11-22T03:04:05.678Z'));
    assert.match(path, /incident-2026-11-22T030405Z\.md$/);
    assert.equal(await readFile(path, 'utf8'), '# Incident\n');
    await rm(path);
  });
});

describe("the demo's lab", () => {
  const three = ['master-0', 'master-1', 'master-2'];
  const labFor = async (...[options, running]: [Options, Running?]) => {
    const { fault, node, lab } = await chooseScenario(options, async () => running);
    return `${fault} ${node} ${lab?.platform} ${lab?.masters}${lab?.worker ? ' worker' : ''}`;
  };
  type Options = Parameters<typeof chooseScenario>[0];
  type Running = Pick<Lab, 'platform' | 'masters'>;

  it('is the smallest one on which the fault can be repaired', async () => {
    assert.equal(await labFor({}), 'kubelet-anonymous master-1 none 3');
    assert.equal(
      await labFor({ fault: 'cluster-off-for-weeks' }),
      'cluster-off-for-weeks master-1 none 3 worker',
    );
    assert.equal(await labFor({ fault: 'etcd-quorum-lost' }), 'etcd-quorum-lost master-1 main 3');
    assert.equal(
      await labFor({ fault: 'certificates-expiring' }),
      'certificates-expiring master-0 kubeadm 1',
    );
    assert.equal(await labFor({ platform: 'kubeadm' }), 'certificates-expired master-0 kubeadm 1');
    assert.equal(
      await labFor({ platform: 'kubeadm', fault: 'etcd-data-lost' }),
      'etcd-data-lost master-1 kubeadm 3',
    );
  });

  it('is the running one, unless the fault cannot be repaired on it', async () => {
    assert.equal(
      await labFor({}, { platform: 'kubeadm', masters: three }),
      'certificates-expired master-1 kubeadm 3',
    );
    for (const [fault, running, message] of [
      ['etcd-data-lost', { platform: 'none', masters: three }, /etcd operator/],
      ['etcd-data-lost', { platform: 'kubeadm', masters: ['master-0'] }, /needs three masters/],
      ['certificates-expired', { platform: 'main', masters: three }, /kubeadm lab/],
    ] as const)
      await assert.rejects(labFor({ fault }, running), { code: 'BadUsage', message });
  });

  it('is not started for an unknown fault, or one without a runbook', async () => {
    assert.match((await cpr('demo --simulated --fault etcd-ful')).err, /mean\s+etcd-full\?/);
    const { code, out, err } = await cpr('demo --simulated --fault node-off');
    assert.deepEqual([code, out], [2, '']);
    assert.match(err, /No runbook repairs node-off/);
  });
});

const environment = { inventory: '', temporal: { address: '', uiUrl: '' } } as DemoEnvironment;

function temporal(...states: Parameters<typeof runThrough>): Gateway {
  return runThrough(...states) as Gateway;
}

function contextWith(
  { keys }: { keys: string[] | 'never' },
  output: Context['options']['output'] = 'text',
): { context: Context; terminal: FakeConsole } {
  const terminal = fakeConsole({ answers: keys === 'never' ? [] : keys });
  const io = keys === 'never' ? { ...terminal.io, key: untilAborted } : terminal.io;
  const context: Context = {
    io,
    options: { output, color: false },
    pollMs: 1,
    runCommand: () => Promise.reject(new Error('not in this test')),
    connect: () => Promise.reject(new Error('not in this test')),
    inventory: async () => undefined,
  };
  return { context, terminal };
}

function untilAborted(signal: AbortSignal): Promise<undefined> {
  return new Promise((resolve) => signal.addEventListener('abort', () => resolve(undefined)));
}
