import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { it } from 'node:test';
import { code } from '../../../domain/pages/markdown.ts';
import { copyableWord } from '../../../domain/pages/waiting.ts';

it('an ordinary name is not quoted', () => assert.equal(copyableWord('prod-eu-1.a'), 'prod-eu-1.a'));

for (const name of ["anna's lab", '', '$HOME', 'a`; echo b; `c', "a'|b\\", 'a\nb', 'a  b', 'é\u202e1'])
  it(`bash reads ${JSON.stringify(name)} from a command that was copied from a page`, () => {
    const copied = code(`printf '[%s]' ${copyableWord(name)}`).slice(1, -1);
    assert.equal(execFileSync('bash', ['-c', copied], { encoding: 'utf8' }), `[${name}]`);
  });
