import assert from 'node:assert/strict';
import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { readScript, scriptInput } from '../../../activities/shell/scripts.ts';
import { mustRun } from '../../../lib/process.ts';
import { fakeNode } from '../support/fakes/node.ts';

/** Runs shell code after these libraries, on a node whose programs are replaced. Returns what it printed. */
function libraryOn(t: TestContext, programs: Record<string, string>, timeoutFactor = 1) {
  const node = fakeNode(t);
  for (const [name, script] of Object.entries(programs)) {
    node.write(`bin/${name}`, `#!/bin/sh\n${script}\n`);
    chmodSync(join(node.root, 'bin', name), 0o755);
  }
  const libraries = ['prelude', 'time-limits', 'node', 'container', 'changes/tracked-files'];
  const run = async (script: string) => {
    const code = `${libraries.map((name) => readScript(`shell/lib/${name}.sh`)).join('')}\n{ ${script}; } >&3`;
    const call = {
      runId: 'r',
      step: 's',
      nonce: 'n',
      platform: 'kubeadm' as const,
      args: [],
      input: '',
      timeoutFactor,
    };
    const env = { CPR_ROOT: node.root, CPR_BIN: join(node.root, 'bin') };
    const { stdout } = await mustRun(['bash', '-s'], { input: scriptInput(code, call), env });
    return stdout
      .trim()
      .split('\n')
      .filter((line) => !line.startsWith('@@cpr-'));
  };
  return { node, run };
}

test('--timeout raises the limits of the commands in a script', async (t) => {
  const script =
    'container::crictl 8 stop --timeout 2 id; timeout 5 etcdctl --command-timeout=4s; curl -m 3 url';
  const programs = { timeout: 'echo "$*"', curl: 'echo "$*"' };
  assert.deepEqual(await libraryOn(t, programs).run(script), [
    '10 crictl --timeout 8s stop --timeout 2 id',
    '5 etcdctl --command-timeout=4s',
    '-m 3 url',
  ]);
  assert.deepEqual(await libraryOn(t, programs, 10).run(script), [
    '100 crictl --timeout 80s stop --timeout 2 id',
    '50 etcdctl --command-timeout=40s',
    '-m 30 url',
  ]);
});

test("crictl uses the kubelet's runtime, unless its socket does not exist", async (t) => {
  const { node, run } = libraryOn(t, { crictl: 'echo "${CONTAINER_RUNTIME_ENDPOINT:-default}"' });
  node.write('var/lib/kubelet/config.yaml', 'containerRuntimeEndpoint: unix:///run/cri-dockerd.sock\n');
  const script = 'node::read_kubelet_settings; container::crictl 8 ps';
  assert.deepEqual(await run(script), ['default']);
  await using runtime = createServer().listen(join(node.root, 'run/cri-dockerd.sock'));
  await once(runtime, 'listening');
  assert.deepEqual(await run(script), ['unix:///run/cri-dockerd.sock']);
});

test('times do not depend on the fractions that the programs of uutils print', async (t) => {
  const { node, run } = libraryOn(t, { date: 'exit 1', stat: 'echo "1700000000 644-0-0 $CPR_ROOT/file"' });
  node.write('file', '');
  const fixedClock = 'unset EPOCHREALTIME; EPOCHREALTIME=1700000000.007123';
  assert.deepEqual(
    await run(`${fixedClock}; clock::iso; tracked::measure /file; echo "\${FILE_TIMES[/file]:-unknown}"`),
    ['2023-11-14T22:13:20.007Z', 'unknown'],
  );
});
