import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readHash } from '../../../activities/cluster/etcd/observe/read-members.ts';
import { programsIn, requiredPrograms } from '../../../activities/shell/programs.ts';
import { readScript } from '../../../activities/shell/scripts.ts';
import { platformOf } from '../../../domain/platform/index.ts';
import { run } from '../../../lib/process.ts';
import { hashOutput } from '../support/fakes/etcd.ts';
import { fakeNode, type FakeNode } from '../support/fakes/node.ts';
import { containerCases, inContainer } from '../support/in-container.ts';
import { stubTransport } from '../support/stub-transport.ts';

const runOn = ({ root }: FakeNode, argv: string[]) =>
  run(argv, { env: { CPR_ROOT: root, PATH: `${root}/bin:${process.env['PATH']}` } });

for (const { title, seconds, command, expected } of containerCases) {
  test(`container::exec ${title}`, async (t) => {
    const { code, stdout, stderr } = await runOn(fakeNode(t), inContainer('id', seconds, command));
    assert.deepEqual([code, stdout, stderr], expected);
  });
}

for (const [runtime, quoted] of Object.entries({
  empty: /empty or truncated/,
  refused: /connection refused/,
  3600: /deadline exceeded/,
})) {
  test(`container::exec distinguishes a crictl failure from a command failure: ${quoted.source}`, async (t) => {
    const node = fakeNode(t);
    node.write('fake/runtime', runtime);
    const { code, stdout, stderr } = await runOn(node, inContainer('id', 5, 'echo answer'));
    assert.deepEqual([code, stdout], [125, '']);
    assert.match(stderr, quoted);
  });
}

test('a script that has lost its connection continues after it shows progress', async (t) => {
  const node = fakeNode(t);
  const script = `CPR_RUN=r1 CPR_STEP=step CPR_NONCE=1
    ${readScript('shell/lib/prelude.sh')}
    exec 3> >(:)
    wait $!
    SECONDS=10
    answer=$(cpr::show_progress; echo complete) || :
    cpr::show_progress
    printf %s "$answer" >"$ROOT/result"`;
  await runOn(node, ['bash', '-c', script]);
  assert.equal(node.read('result'), 'complete');
});

test('the output of a released script is parsed even if it contains an etcdctl warning', async (t) => {
  const hash = `${hashOutput('8', '9')}\n\n{"level":"warn","msg":"unrecognized environment variable"}\n`;
  const transport = stubTransport(async () => ({ hash }));
  assert.equal((await readHash({ transport, signal: t.signal }, 'master-1', 9)).hash, '77');
});

test('programs are found in pipelines, substitutions and behind wrappers, but not in text', () => {
  const script = `own() { a | b; } # c
    x="$(exec d) e"; own < <(timeout 5 f -x); echo 'g' | xargs -r h; "$variable" i; logger j`;
  assert.deepEqual(programsIn(script).toSorted(), ['a', 'b', 'd', 'f', 'h', 'timeout', 'xargs']);
});

test('the required programs include those for a restore, but no etcd tools or undefined functions', () => {
  const programs = requiredPrograms(platformOf({}));
  for (const name of ['basenc', 'crictl', 'curl', 'setpriv', 'ss', 'tac', 'timeout'])
    assert.ok(programs.includes(name), name);
  assert.deepEqual(
    programs.filter((name) => /^etcd|_/.test(name)),
    [],
  );
});

test('a program that only one platform library calls is required only on that platform', () => {
  assert.ok(requiredPrograms(platformOf({ platformName: 'kubeadm' })).includes('kubeadm'));
  assert.ok(!requiredPrograms(platformOf({ platformName: 'openshift' })).includes('kubeadm'));
});
