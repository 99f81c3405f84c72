import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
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

  it('is shown when no command is given', async () => {
    const { code, out } = await cpr('');
    assert.equal(code, 0);
    assert.match(out, /^Usage: cpr /);
  });
});
