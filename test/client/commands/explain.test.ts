import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { findTopics, linkFrom, readManual } from '../../../client/manual.ts';
import { approvalRefusals, commandRefusals, signatureRefusals } from '../../../domain/approvals/refusals.ts';
import { findingCodes } from '../../../domain/diagnosis/finding.ts';
import { activityErrorTypes } from '../../../domain/run/error-types.ts';
import { refusalReasons } from '../../support/refusals.ts';
import { cpr } from '../support/console.ts';
import { allCommands } from '../support/tree.ts';

const root = join(import.meta.dirname, '../../..');
const manual = readManual();

describe('cpr explain', () => {
  it('knows every name that cpr may show', () => {
    const names = [
      ...findingCodes,
      ...refusalReasons,
      ...Object.keys(activityErrorTypes),
      ...approvalRefusals,
      ...signatureRefusals,
      ...commandRefusals,
      ...allCommands().flatMap(({ path }) => (path === '' ? [] : [path])),
    ];
    assert.deepEqual(
      names.filter((name) => findTopics(manual, name).length === 0),
      [],
    );
  });

  it('knows every topic to which the program refers', () => {
    const files = globSync('{domain,lib,workflows,activities,worker,client,lab}/**/*.ts', { cwd: root });
    const source = files.map((file) => readFileSync(join(root, file), 'utf8')).join('\n');
    const names = [...source.matchAll(/cpr explain ([\w-]+)/g)].map(([, name = '']) => name);
    const unknown = names.filter((name) => findTopics(manual, name).length === 0);
    assert.deepEqual(unknown, []);
  });

  it('says what a finding and a refusal of the same name mean, whatever its case', async () => {
    const { code, out } = await cpr('explain signerdown');
    assert.equal(code, 0);
    assert.match(out, /^SignerDown \(finding\)\n\n[^]+\n\nSignerDown \(refusal\)\n\n/);
  });

  it('finds a command without `cpr`, and a page by the name of its file', async () => {
    assert.match((await cpr('explain lab up')).out, /^cpr lab up \(command\)/);
    assert.match((await cpr('explain configuration')).out, /^Configuration\n/);
    assert.match((await cpr('explain etcdrecovery')).out, /^EtcdRecovery\n/);
  });

  it('finds what the manual calls "a must-gather" without the article', async () => {
    for (const topic of ['must-gather', 'practice cluster'])
      assert.match((await cpr(`explain ${topic}`)).out, new RegExp(`^A ${topic}`));
  });

  it('knows the target of every link on every page', () => {
    for (const { page, text } of manual.filter(({ isPage }) => isPage)) {
      const link = linkFrom(manual, page);
      for (const [whole, words = '', target = ''] of text.matchAll(/\[([^\]]*)\]\(([^)]*(?:\.md|#)[^)]*)\)/g))
        assert.ok(link(target, words), `${page}: ${whole}`);
    }
  });

  it('fits a terminal of 80 columns, except for code, and shows no Markdown', async () => {
    for (const { name } of manual) {
      const { out } = await cpr(`explain ${name.replaceAll(/[^\w -]/g, ' ')}`);
      for (const line of out.split('\n').filter((each) => !each.startsWith('    '))) {
        assert.ok(line.length <= 80 || /`[^`]{60,}/.test(line), `${name}: ${line}`);
        assert.doesNotMatch(line.replaceAll(/`[^`]*`/g, ''), /\]\(|\*\*|^#|^\|/, `${name}: ${line}`);
      }
    }
  });

  it('lists everything in groups, one line each, when no topic is given', async () => {
    const { code, out } = await cpr('explain');
    assert.equal(code, 0);
    for (const line of [/^Findings/m, /^ {2}SignerDown /m, /^ {2}cpr recover /m, /^ {2}configuration /m])
      assert.match(out, line);
    for (const line of out.split('\n')) assert.ok(line.length <= 80, line);
  });

  it('suggests similar names for an unknown one', async () => {
    const { code, err } = await cpr('explain SingerDown');
    assert.equal(code, 2);
    assert.match(err, /The manual has no topic SingerDown[^]*SignerDown/);
    assert.match((await cpr('explain lease')).out, /^The override lease/);
    assert.match((await cpr('explain credential')).err, /AdminCredentialOnNode/);
  });

  it('gives a program topic, page and text', async () => {
    const { out } = await cpr('explain SignerDown -o json');
    const said = JSON.parse(out) as Record<string, string>;
    assert.deepEqual(Object.keys(said), ['topic', 'page', 'text']);
    assert.deepEqual([said['topic'], said['page']], ['SignerDown', 'findings']);
  });
});
