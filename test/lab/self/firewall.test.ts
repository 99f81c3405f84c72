import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openLab } from '../../../lab/lab.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

const lab = (await openLab()) ?? assert.fail('no lab is running');

async function connects(from: string, port: number): Promise<boolean> {
  const script = `: </dev/tcp/${lab.address('master-1')}/${port}`;
  return (await lab.sh(from, ['timeout', '3', 'bash', '-c', script])).code === 0;
}

test('a master reaches only the documented ports of another', async () => {
  for (const port of [2379, 2380, 6443, 10_250]) assert.ok(await connects('master-0', port), `port ${port}`);
  assert.ok(await connects('master-1', 22), 'sshd listens');
  assert.equal(await connects('master-0', 22), false);
});
