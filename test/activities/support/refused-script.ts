import assert from 'node:assert/strict';
import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeScriptName } from '../../../domain/run/node-scripts.ts';
import type { FakeNode } from './fakes/node.ts';

/** `command`: the script without `.sh`, then the arguments that follow the node name. */
export function runOn(on: FakeNode, command: string, input = '') {
  const [name, ...args] = command.split(' ');
  const [node, script] = ['master-1', `${name}.sh` as NodeScriptName];
  return on.transport.run({ node, script, runId: 'r1', args: [node, ...args], input, timeoutMs: 120_000 });
}

/** Asserts the message, that no credential or manifest changed, and that nothing was stopped or started. */
export async function assertRefused(
  on: FakeNode,
  command: string,
  message: RegExp,
  input = '',
): Promise<void> {
  const before = stateOf(on);
  await assert.rejects(runOn(on, command, input), { message });
  assert.deepEqual(stateOf(on), before);
}

export function fakeCommand(on: FakeNode, name: string, shell: string): void {
  on.write(`bin/${name}`, `#!/bin/bash\n${shell}\n`);
  chmodSync(join(on.root, 'bin', name), 0o755);
}

/** The commands that have changed the node. */
export function changesOn(on: FakeNode): string[] {
  return on.calls().filter((call) => !call.startsWith('logger '));
}

function stateOf(on: FakeNode) {
  const files = ['etc', 'var/lib/kubelet']
    .flatMap((directory) => readdirSync(join(on.root, directory), { recursive: true, withFileTypes: true }))
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => [parentPath, name, readFileSync(join(parentPath, name), 'utf8')]);
  return { files, calls: on.calls().filter((call) => /^(systemctl|crictl|stop) /.test(call)) };
}
