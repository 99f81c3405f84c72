import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { historyText } from '../../support/history-text.ts';
import { untilFinished, untilState } from '../../support/recoveries.ts';
import { configFile, masters, oldSecret, original } from './support/encrypted-masters.ts';
import { serveRotation } from './support/rotation.ts';

describe('the example RotateEncryptionKey', () => {
  const { prepare, request, start, runScriptsTwice, interrupt, keyNames, assertUnchanged, ...site } =
    serveRotation();
  const { cpr, recovery, blockedWith, resolve, status } = site;

  it('rotates the key although every script runs twice, and shows no key to Temporal', async (t) => {
    const { fake } = prepare(t);
    runScriptsTwice();
    await start();
    assert.equal((await untilFinished(recovery())).outcome.status, 'healed');
    const [value, ...others] = new Set(Object.values(fake.stored()));
    const secret = value!.split(':')[5]!;
    assert.deepEqual([keyNames(), others, atob(secret).length], [['key2', 'key2', 'key2'], [], 32]);
    assert.deepEqual(
      masters.map((node) => fake.read(`${node}/fake/generation`).trim()),
      ['3', '3', '3'],
    );
    assert.deepEqual(
      JSON.parse(fake.read(`master-1/${configFile}`)).resources[0],
      JSON.parse(original).resources[0],
    );
    const history = await historyText(recovery());
    assert.ok(history.includes('the API server writes with key2'));
    for (const hidden of [secret, btoa(`${secret}\n`), oldSecret]) assert.ok(!history.includes(hidden));
  });

  it('continues or rolls back after a script is killed between its edit and the restart', async (t) => {
    const { hooks } = prepare(t, {
      'master-1 run add': (): void => (delete hooks['master-1 run add'], interrupt('master-1')),
      'master-1 run promote': () => interrupt('master-1'),
    });
    await start();
    await blockedWith(/script failed/);
    await resolve('retry');
    await untilState(recovery(), ({ blocked }) => blocked?.stepId === 'run-promote-master-1');
    runScriptsTwice();
    await resolve('abort');
    assert.equal(await status(), 'aborted');
    assertUnchanged();
  });

  it('withdraws the new key nowhere if the rollback that stops writing with it is skipped', async (t) => {
    const { hooks } = prepare(t, {
      'master-0 run promote': () => cpr('abort', '--reason test'),
      'master-0 rollback promote': () => interrupt('master-0'),
    });
    await start();
    for (const step of ['promote-master-0', 'add-master-2', 'add-master-1']) {
      await untilState(recovery(), ({ blocked }) => blocked?.stepId === `run-${step}`);
      await resolve('skip');
    }
    assert.equal(await status(), 'aborted');
    assert.deepEqual(keyNames(), ['key1', 'key1,key2', 'key1,key2']);

    delete hooks['master-0 run promote'];
    await request(exitCodes.refused);
    await start('key3');
    assert.equal((await untilFinished(recovery())).outcome.status, 'healed');
    assert.deepEqual(keyNames(), ['key3', 'key3', 'key3']);
  });

  it('removes no old key while a stored Secret needs it', async (t) => {
    const { fake, hooks } = prepare(t, {
      'master-0 run rewrite': (): void => fake.write('master-0/fake/webhook-denies', ''),
      'master-0 run remove': (): void => fake.store('z/restored', `k8s:enc:aescbc:v1:key1:${oldSecret}`),
    });
    await start();
    assert.equal((await blockedWith(/3 Secrets could not be rewritten/)).stepId, 'run-rewrite-master-0');
    hooks['master-0 run rewrite'] = (): void => fake.remove('master-0/fake/webhook-denies');
    await resolve('retry');
    assert.equal((await blockedWith(/1 Secrets are not encrypted/)).stepId, 'run-remove-master-0');
    assert.deepEqual(new Set(keyNames()), new Set(['key2,key1']));
  });

  for (const [what, path, text, expected] of [
    [
      'keys that also encrypt ConfigMaps',
      configFile,
      original.replace('["secrets"]', '["secrets","pods"]'),
      /one entry/,
    ],
    ['another provider', configFile, original.replaceAll('aescbc', 'secretbox'), /first provider/],
    ['a file that cannot be parsed', configFile, original.slice(0, -20), /could not be parsed/],
    ['a change that is not loaded', 'fake/created', '1', /restart the API server/],
    ['a file that is not mounted', 'fake/inspect', '{"status":{"mounts":[]}}', /does not mount/],
  ] as const)
    it(`refuses ${what}`, async (t) => {
      prepare(t).fake.write(`master-2/${path}`, text);
      const shown = await request(exitCodes.refused);
      assert.match(shown, expected);
      assert.ok(!shown.includes(oldSecret.slice(0, 8)));
    });
});
