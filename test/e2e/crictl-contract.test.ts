import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { openLab } from '../../lab/lab.ts';
import { run } from '../../lib/process.ts';
import { fakeMasters } from '../activities/support/fakes/masters.ts';
import { containerCases, inContainer } from '../activities/support/in-container.ts';
import { labs, useLab } from '../lab/support/use-lab.ts';

await useLab(labs.openshift);

/** The activity tests rely on a fake crictl. These tests make the same calls to the fake and the real one. */
const node = 'master-0';
const lab = (await openLab()) ?? assert.fail('no lab is running');
const { id } = (await lab.containers(node)).find(({ name }) => name === 'etcdctl')!;
const real = (...args: string[]) => lab.sh(node, ['crictl', ...args]);
const fake = ({ root }: { root: string }, ...args: string[]) =>
  run([join(root, 'bin/crictl'), ...args], { env: { CPR_ROOT: root } });

for (const command of ['echo out; echo err >&2', 'printf out', ':', 'echo out; echo why >&2; exit 3']) {
  test(`exec -s: ${command}`, async (t) => {
    const args = ['--timeout', '30s', 'exec', '-s', '--timeout', '30', id, 'sh', '-c', command];
    const [expected, actual] = [await real(...args), await fake(fakeMasters(t).of(node), ...args)].map(
      ({ code, stdout, stderr }) => ({
        code,
        stdout,
        stderr,
      }),
    );
    assert.deepEqual(actual, expected);
  });
}

const socket = '/run/contract.sock';
const listen = `socat UNIX-LISTEN:${socket},fork EXEC:'sleep 9' >/dev/null 2>&1 & until [ -S ${socket} ]; do sleep 0.1; done`;
const runtimes = [
  ['no-socket', ':', /connect: no such file or directory/],
  ['refused', `${listen}; kill -9 $!; wait`, /connect: connection refused/],
  ['3', listen, /DeadlineExceeded/],
] as const;

for (const [runtime, arrange, message] of runtimes) {
  test(`a runtime that fails with ${message.source}`, async (t) => {
    const on = fakeMasters(t).of(node);
    on.write('fake/runtime', runtime);
    const script = `trap 'kill $! 2>/dev/null; rm -f ${socket}' EXIT; ${arrange}; crictl -r unix://${socket} ps -q`;
    for (const { code, stdout, stderr } of [
      await lab.sh(node, ['bash', '-c', script]),
      await fake(on, 'ps', '-q'),
    ]) {
      assert.deepEqual([code, stdout], [1, '']);
      assert.match(stderr.trim().split('\n').at(-1)!, message);
    }
  });
}

/** Lists every path in a JSON value with the type of its leaf. */
function shapeOf(value: unknown, path = ''): string[] {
  if (typeof value !== 'object' || value === null) return [`${path}: ${typeof value}`];
  return Object.entries(value).flatMap(([key, inner]) => shapeOf(inner, `${path}/${key}`));
}

test('the fake lists have only fields that the real ones have, and an empty list is an array', async (t) => {
  for (const list of [['ps', '-a'], ['pods']]) {
    const args = ['--timeout', '30s', ...list, '-o', 'json'];
    const fields = shapeOf(JSON.parse((await real(...args)).stdout));
    for (const field of shapeOf(JSON.parse((await fake(fakeMasters(t).of(node), ...args)).stdout)))
      assert.ok(fields.includes(field), field);
    assert.deepEqual(Object.values(JSON.parse((await real(...args, '--name', 'none')).stdout)), [[]]);
  }
});

for (const { title, seconds, command, expected } of containerCases) {
  test(`container::exec with the real crictl ${title}`, async () => {
    const { code, stdout, stderr } = await lab.sh(node, inContainer(id, seconds, command));
    assert.deepEqual([code, stdout, stderr.replace('Terminated\n', '')], expected);
  });
}

test('node scripts find no etcdctl on the host', async () => {
  const { stdout } = await lab.ssh(node, ['sudo', 'which', 'etcdctl', 'etcdutl', 'crictl']);
  assert.equal(stdout, '/usr/bin/crictl\n');
});
