import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { untilFinished } from '../../support/recoveries.ts';
import { masters } from './support/encrypted-masters.ts';
import { serveRotation } from './support/rotation.ts';

const onEach = (step: string) => masters.map((node) => `${node} run ${step}`);

describe('the example RotateEncryptionKey', () => {
  const { prepare, start, cpr, recovery, keyNames, assertUnchanged } = serveRotation();

  for (const step of ['master-0 run generate', ...onEach('add'), ...onEach('promote')])
    it(`restores the original configuration after an abort during ${step}`, async (t) => {
      prepare(t, { [step]: () => cpr('abort', '--reason test') });
      await start();
      assert.equal((await untilFinished(recovery())).outcome.status, 'aborted');
      assertUnchanged();
    });

  for (const step of ['master-0 run rewrite', ...onEach('remove')])
    it(`keeps both keys after an abort during ${step}`, async (t) => {
      prepare(t, { [step]: () => cpr('abort', '--reason test') });
      await start();
      assert.equal((await untilFinished(recovery())).outcome.status, 'aborted');
      assert.deepEqual(new Set(keyNames()), new Set(['key2,key1']));
    });
});
