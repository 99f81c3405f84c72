import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

const library = readFileSync(new URL('../../../activities/shell/lib/container.sh', import.meta.url), 'utf8');
/** As crictl 1.34 printed it on the kubeadm lab. */
const exited = 'execing command in container 523c2d6a: command terminated with exit code 3';

const cases: [what: string, stderr: string, code: number, forwarded: string][] = [
  [
    'the exit code and error of a command that fails',
    `Error: deadline exceeded\n${exited}`,
    3,
    'Error: deadline exceeded\n',
  ],
  [
    'the same if crictl logs its line',
    `why\ntime="2026-01-01T00:00:00Z" level=fatal msg="${exited}"`,
    3,
    'why\n',
  ],
  ['no error for a command that fails silently', exited, 3, ''],
  [
    '127 for a missing program',
    'exec: "etcdutl": executable file not found in $PATH',
    127,
    'exec: "etcdutl": executable file not found in $PATH\n',
  ],
  ['125 if crictl itself fails', 'connection refused', 125, 'connection refused\n'],
];

for (const [what, stderr, code, forwarded] of cases)
  test(`container::exec_without_shell reports ${what}`, () => {
    const script = `${library}\ncontainer::crictl() { echo out; echo "$SAID" >&2; return 1; }\ncontainer::exec_without_shell id 5 etcdctl`;
    const result = spawnSync('bash', ['--norc', '-uc', script], {
      env: { ...process.env, SAID: stderr },
      encoding: 'utf8',
    });
    assert.deepEqual([result.status, result.stdout, result.stderr], [code, 'out\n', forwarded]);
  });
