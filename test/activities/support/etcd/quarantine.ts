import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fakeMasters, runId } from '../fakes/masters.ts';
import type { FakeNode } from '../fakes/node.ts';

const node = 'master-2';

export type Script = 'quarantine-etcd.sh' | 'restore-etcd.sh';

export function run(on: FakeNode, script: Script, what = 'all') {
  const args = script === 'restore-etcd.sh' ? [node, what] : [node];
  return on.transport.run({ node, script, runId, args, timeoutMs: 60_000 });
}

export function master(t: TestContext): FakeNode {
  return fakeMasters(t).of(node);
}

/** All etcd and /etc files with their content, excluding files from the fakes and the lock. */
export function treeOf(on: FakeNode): Record<string, string> {
  const files = readdirSync(on.root, { recursive: true, withFileTypes: true }).filter((one) => one.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name).slice(on.root.length + 1));
  const own = paths.filter((path) => /^(var\/lib\/etcd(\/|-quarantine)|etc\/)/.test(path));
  return Object.fromEntries(own.sort().map((path) => [path, on.read(path)]));
}

/** Kills the next script run before its n-th mutating command. */
export function killBefore(on: FakeNode, n: number): void {
  const changes = String.raw`mv\ *|rm\ *|rmdir\ *|cp\ *|ln\ *|:\ *`;
  on.write(
    'fake/die',
    `[ "$0" = bash ] || return 0
set -T; n=0
trap 'case $BASH_COMMAND in ${changes}) n=$((n + 1)); [ $n -lt ${n} ] || { rm -f "$CPR_ROOT/fake/die"; kill -9 $BASHPID $$; } ;; esac' DEBUG
`,
  );
}

export async function quarantined(t: TestContext): Promise<FakeNode> {
  const on = master(t);
  await run(on, 'quarantine-etcd.sh');
  on.remove('fake/pod-removed');
  return on;
}
