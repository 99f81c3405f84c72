import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runbooks } from '../../domain/runbooks/index.ts';
import { cpr } from './support/console.ts';
import { allCommands } from './support/tree.ts';

describe('help', () => {
  for (const { path } of allCommands()) {
    it(`cpr ${path}`.trim(), async (t) => {
      const { code, out, err } = await cpr(`${path} --help`.trim());
      assert.equal(code, 0);
      assert.equal(err, '');
      t.assert.snapshot(out, { serializers: [String] });
    });
  }

  it('includes an example for every leaf command', async () => {
    for (const { path, command } of allCommands()) {
      if (command.commands.length > 0) continue;
      const { out } = await cpr(`${path} --help`);
      assert.match(out, /\nExamples:\n(?: {2}# .*\n)? {2}(?:source <\()?cpr /, path);
    }
  });

  it('fits 80 columns', async () => {
    for (const { path } of allCommands()) {
      const { out } = await cpr(`${path} --help`, {}, { io: { columns: 80 } });
      assert.doesNotMatch(out, /.{81}/, path);
    }
  });

  it('leads with rescue, setup and demo, and fits one screen when no command is given', async () => {
    const [short, full] = [await cpr(''), await cpr('--help')];
    assert.equal(short.code, 0);
    assert.deepEqual(short.out.match(/(?<=^ {2}cpr )\w+/gm), ['rescue', 'setup', 'demo']);
    assert.ok(short.out.split('\n').length <= 24);
    assert.doesNotMatch(short.out, /.{81}/);
    assert.deepEqual(full.out.match(/(?<=^ {2})\S+/gm)?.slice(0, 3), ['rescue', 'setup', 'demo']);
  });

  it('puts every option of rescue into a named group, with the common ones first', async () => {
    const { out } = await cpr('rescue --help');
    assert.deepEqual(out.match(/(?<=^ {2})-[\w-]+/gm)?.slice(0, 4), [
      '--dry-run',
      '--local',
      '--timeout',
      '-i',
    ]);
    assert.doesNotMatch(out, /^Options:/m);
  });
});

describe('the commands that people guess', () => {
  for (const [guess, same] of Object.entries({
    help: '--help',
    'help rescue': 'rescue --help',
    'help backup restore prod': 'snapshots restore --help',
    'backups list --help': 'snapshots list --help',
    version: '--version',
  }))
    it(`cpr ${guess} is cpr ${same}`, async () => {
      const result = await cpr(guess);
      assert.equal(result.code, 0);
      assert.deepEqual(result, await cpr(same));
    });

  for (const [guess, advice] of Object.entries({
    backup: /create, .*restore.*`cpr snapshots --help`/s,
    'backup prod': /create, .*restore.*`cpr snapshots --help`/s,
    'backup list': /`cpr snapshots list --help`/,
    restore: /`cpr snapshots restore`/,
    'help SignerDown': /`cpr explain/,
  }))
    it(`cpr ${guess} says what to run instead`, async () => {
      const { code, err } = await cpr(guess);
      assert.equal(code, 2);
      assert.match(err, advice);
    });

  it('cpr runbooks lists the built-in runbooks without Temporal', async () => {
    const { code, out } = await cpr('runbooks');
    assert.equal(code, 0);
    assert.deepEqual(
      out.match(/^\w+(?= {2})/gm),
      runbooks.map(({ name }) => name),
    );
    assert.doesNotMatch(out, /.{81}/);
  });

  it("cpr runbooks adds a worker's custom runbooks, and exits with 3 if one did not load", async () => {
    for (const errors of [[], ['broken.ts has no default export']]) {
      const customRunbooks = async () => ({ names: ['FreeDisk'], errors });
      const { code, out } = await cpr('runbooks lab', { customRunbooks });
      assert.equal(code, errors.length === 0 ? 0 : 3);
      for (const text of ['FreeDisk', ...errors]) assert.ok(out.includes(text), text);
    }
  });
});
