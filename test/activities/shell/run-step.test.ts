import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { fakeNode, type FakeNode } from '../support/fakes/node.ts';

const files = 'var/lib/cpr-runbooks/r1/files';

async function run(
  on: FakeNode,
  input: string,
  { node = 'master-1', mode = 'run', seconds = '60', args = [] as string[] } = {},
) {
  const call = { node: 'master-1', script: 'run-step.sh', runId: 'r1', input } as const;
  return (await on.transport.run({ ...call, args: [node, mode, 'tune', 'Tune/do.sh', seconds, ...args] }))[
    'output'
  ];
}

describe("running a custom runbook's script", { concurrency: 4 }, () => {
  it('passes the arguments unchanged, and returns the last line', async (t) => {
    const script = 'echo first; echo "$CPR_NODE $CPR_PLATFORM ${CPR_RUN_DIR#"$CPR_ROOT"/} $# $1"';
    const argument = `it's $(not) "a" *`;
    assert.equal(
      await run(fakeNode(t), script, { args: [argument] }),
      `master-1 openshift ${files} 1 ${argument}`,
    );
  });

  it('repeats a script that failed, but not one that succeeded', async (t) => {
    const node = fakeNode(t);
    const script = 'echo x >>count; ls fixed; echo finished';
    await assert.rejects(run(node, script), {
      type: 'NodeScriptFailed',
      message: /Tune\/do.sh exited with code \d: ls: .*fixed/,
    });
    node.write(`${files}/fixed`, '');
    assert.deepEqual(await Promise.all([run(node, script), run(node, script)]), ['finished', 'finished']);
    assert.equal(node.read(`${files}/count`), 'x\nx\n');
  });

  it('rolls back a step that failed halfway', async (t) => {
    const node = fakeNode(t);
    await assert.rejects(run(node, 'touch half; exit 1'), { details: undefined });
    await run(node, 'rm half', { mode: 'rollback' });
    assert.equal(node.has(`${files}/half`), false);
  });

  it('skips the rollback of a step that never started, and refuses a late attempt', async (t) => {
    const node = fakeNode(t);
    assert.match((await run(node, 'exit 1', { mode: 'rollback' }))!, /nothing to roll back/);
    await assert.rejects(run(node, 'true'), { type: 'PreconditionFailed', message: /aborted/ });
  });

  it('runs nothing on another machine, or of a script with a syntax error', async (t) => {
    const node = fakeNode(t);
    await assert.rejects(run(node, 'touch ran', { node: 'master-2' }), { type: 'PreconditionFailed' });
    await assert.rejects(run(node, 'touch ran\nfi'), {
      type: 'NodeScriptFailed',
      details: [{ unbegun: true }],
    });
    assert.equal(node.has(`${files}/ran`), false);
  });

  it('does not report another script or other arguments as done', async (t) => {
    const node = fakeNode(t);
    await run(node, 'true');
    await assert.rejects(run(node, 'false'), /another script/);
    await assert.rejects(run(node, 'true', { args: ['x'] }), /other arguments/);
  });

  it('ends the processes that a failed script leaves behind', async (t) => {
    const node = fakeNode(t);
    await assert.rejects(run(node, "exec 8>held; flock 8; trap '' TERM; /bin/sleep 100 & exit 1"));
    assert.equal(await run(node, 'flock -w 30 held echo free'), 'free');
  });

  it('stops a script at its timeout', async (t) => {
    await assert.rejects(run(fakeNode(t), 'tail -f /dev/null', { seconds: '1' }), /timed out/);
  });

  it('does not pass the lock or the connection on to what the script starts', async (t) => {
    assert.equal(
      await run(fakeNode(t), 'for fd in 3 4 9; do test ! -e /dev/fd/$fd; done; echo closed'),
      'closed',
    );
  });
});
