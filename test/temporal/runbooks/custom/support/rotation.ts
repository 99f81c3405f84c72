import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { NodeScriptCall } from '../../../../../activities/connections/node/transport.ts';
import { exitCodes } from '../../../../../client/exit-codes.ts';
import { simulateCluster } from '../../../../../sdk/testing.ts';
import {
  configFile,
  type EncryptedMasters,
  encryptedMasters,
  masters,
  original,
} from './encrypted-masters.ts';
import { serveCustomRunbooks } from './site.ts';

const example = join(import.meta.dirname, '../../../../../examples/rotate-encryption-key/runbook.ts');

/** Called before a script, by `master-1 run promote`. */
type Hooks = Record<string, () => unknown>;

/** Runs the example's scripts on fake masters. A test fails if, after any script, an API server lacks a needed key. */
export function serveRotation() {
  let fake: EncryptedMasters;
  let hooks: Hooks;
  let violations: unknown[];
  let times: number;

  async function run(call: NodeScriptCall) {
    if (call.script !== 'run-step.sh') return await fake.run(call);
    await hooks[call.args!.slice(0, 3).join(' ')]?.();
    let result = {};
    for (let count = 0; count < times; count++)
      result = await fake.run(call).finally(() => {
        try {
          fake.useAndCheck();
        } catch (error) {
          violations.push(error);
        }
      });
    return result;
  }
  const site = serveCustomRunbooks(
    { observe: async () => simulateCluster('kubeadm'), usesPods: () => false, transportOf: () => ({ run }) },
    '0s',
  );
  const request = (expected: number, name = 'key2') =>
    site.cpr('recover', `--runbook RotateEncryptionKey --param keyName=${name}`, expected);

  return {
    ...site,
    request,
    prepare: (t: TestContext, own: Hooks = {}) => {
      [fake, hooks, violations, times] = [encryptedMasters(t), own, [], 1];
      t.after(() => assert.deepEqual(violations, []));
      site.load(example);
      return { fake, hooks };
    },
    start: (name?: string) => request(exitCodes.waiting, name).then(site.approve),
    runScriptsTwice: () => void (times = 2),
    /** The master's next script is killed between its edit and the restart. */
    interrupt: (node: string) => fake.write(`${node}/fake/interrupt`, ''),
    keyNames: () =>
      masters.map((node) =>
        fake
          .valuesOf(`${node}/fake/loaded`)
          .map((value) => value.split(':')[4])
          .join(),
      ),
    assertUnchanged: () =>
      assert.deepEqual(
        new Set(
          masters.flatMap((node) => [fake.read(`${node}/${configFile}`), fake.read(`${node}/fake/loaded`)]),
        ),
        new Set([original]),
      ),
  };
}
