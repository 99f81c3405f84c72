import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skippedOn } from '../../scripts/test/checks.ts';

const machine = (uid: number, ...commands: string[]) => ({
  platform: 'linux' as const,
  uid,
  kernelProblem: () => undefined,
  has: (command: string) => commands.includes(command),
});

test('ShellCheck and shfmt are skipped only where one is missing and cannot be installed', () => {
  assert.deepEqual(skippedOn(machine(1000, 'shellcheck', 'shfmt')), []);
  assert.deepEqual(skippedOn(machine(0, 'apt-get')), []);
  for (const without of [machine(1000, 'apt-get'), machine(0), machine(1000, 'shellcheck')])
    assert.match(skippedOn(without).join(), /install the packages shellcheck and shfmt/);
});
