import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { practiceFaults } from '../../../activities/simulator/faults.ts';
import { findTopics, linkFrom, readManual } from '../../../client/manual.ts';
import { approvalRefusals, commandRefusals, signatureRefusals } from '../../../domain/approvals/refusals.ts';
import { kubeletClasses } from '../../../domain/cluster/kubelet/classification/classes.ts';
import { findingCodes } from '../../../domain/diagnosis/finding.ts';
import { activityErrorTypes } from '../../../domain/run/error-types.ts';
import { runbooks } from '../../../domain/runbooks/index.ts';
import { kubeletStrategies } from '../../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { faultsOf } from '../../../lab/faults/index.ts';
import { refusalReasons } from '../../support/refusals.ts';
import { cpr } from '../support/console.ts';
import { allCommands } from '../support/tree.ts';

const root = join(import.meta.dirname, '../../..');
const manual = readManual();

describe('cpr explain', () => {
  it('has a topic for every name that cpr can display', () => {
    const names = [
      ...findingCodes,
      ...refusalReasons,
      ...Object.keys(activityErrorTypes),
      ...approvalRefusals,
      ...signatureRefusals,
      ...commandRefusals,
      ...Object.values({ ...kubeletClasses, ...kubeletStrategies }).map(({ code }) => code),
      ...Object.keys(practiceFaults),
      'policy.etcd.seenFor',
      'gateDeadline',
      ...faultsOf().map(({ name }) => name),
      ...runbooks.map(({ name }) => name),
      ...runbooks.flatMap(({ steps }) => steps.map(({ id }) => id)),
      ...allCommands().flatMap(({ path }) => (path === '' ? [] : [path])),
    ];
    assert.deepEqual(
      names.filter((name) => findTopics(manual, name).length === 0),
      [],
    );
  });

  it('has every topic that the source code refers to', () => {
    const files = globSync('{domain,lib,workflows,activities,worker,client,lab}/**/*.ts', {
      cwd: root,
    });
    const source = files.map((file) => readFileSync(join(root, file), 'utf8')).join('\n');
    const names = [...source.matchAll(/cpr explain ([\w-]+)/g)].map(([, name = '']) => name);
    const unknown = names.filter((name) => findTopics(manual, name).length === 0);
    assert.deepEqual(unknown, []);
  });

  it('explains the names that only JSON output and signals use', async () => {
    for (const name of ['gate', 'vote', 'brake', 'rung'])
      assert.match((await cpr(`explain ${name}`)).out, /^Stored names /, name);
  });

  it('explains a code with its row of a table, and lists the runbooks', async () => {
    assert.match((await cpr('explain R2b')).out, /new bootstrap token[^]*cpr explain KubeletAuthRecovery/);
    const { out } = await cpr('explain C5');
    assert.match(out, /bootstrap credential rejected/);
    assert.doesNotMatch(out, /C4/);
    const { out: listed } = await cpr('explain runbooks');
    for (const { name } of runbooks) assert.ok(listed.includes(name), name);
    assert.match((await cpr('explain practice')).out, /^Practice\n/);
  });

  it('matches case-insensitively, and shows both a finding and a refusal with the same name', async () => {
    const { code, out } = await cpr('explain signerdown');
    assert.equal(code, 0);
    assert.match(out, /^SignerDown \(finding\)\n\n[^]+\n\nSignerDown \(refusal\)\n\n/);
  });

  it('finds a command without `cpr`, and a page by its file name', async () => {
    assert.match((await cpr('explain lab up')).out, /^cpr lab up \(command\)/);
    assert.match((await cpr('explain configuration')).out, /^Configuration\n/);
    assert.match((await cpr('explain etcdrecovery')).out, /^EtcdRecovery\n/);
  });

  it('opens with the guide if headings of other pages have the same name', () => {
    for (const [topic, page] of Object.entries({ rescue: 'rescue', backup: 'backups', backups: 'backups' })) {
      const [first] = findTopics(manual, topic);
      assert.deepEqual([first?.page, first?.isPage], [page, true]);
    }
    assert.equal(findTopics(manual, 'report')[0]?.name, 'cpr report');
  });

  it('finds a topic such as "A must-gather" without its article', async () => {
    for (const topic of ['must-gather', 'practice cluster'])
      assert.match((await cpr(`explain ${topic}`)).out, new RegExp(`^A ${topic}`));
  });

  it('resolves every link on every page', () => {
    for (const { page, text } of manual.filter(({ isPage }) => isPage)) {
      const link = linkFrom(manual, page);
      for (const [whole, words = '', target = ''] of text.matchAll(/\[([^\]]*)\]\(([^)]*(?:\.md|#)[^)]*)\)/g))
        assert.ok(link(target, words), `${page}: ${whole}`);
    }
  });

  it('fits a terminal of 80 columns, except for code, and shows no Markdown', async () => {
    // Every other topic is a part of a page, below a title of its own.
    const longestTitles = manual.toSorted((one, other) => other.name.length - one.name.length).slice(0, 20);
    const pagesAndFirstParts = manual.filter(({ isPage }, at) => isPage || manual[at - 1]?.isPage);
    for (const { name } of [...pagesAndFirstParts, ...longestTitles]) {
      const { out } = await cpr(`explain ${name.replaceAll(/[^\w -]/g, ' ')}`);
      assert.doesNotMatch(out, /```/, name);
      for (const line of out.split('\n').filter((each) => !each.startsWith('    '))) {
        assert.ok(line.length <= 80 || /`[^`]{60,}/.test(line), `${name}: ${line}`);
        assert.doesNotMatch(line.replaceAll(/`[^`]*`/g, ''), /\]\(|\*\*|^#|^\||<!--/, `${name}: ${line}`);
      }
    }
  });

  it('lists all topics in groups, one line each, when no topic is given', async () => {
    const { code, out } = await cpr('explain');
    assert.equal(code, 0);
    for (const line of [/^Findings/m, /^ {2}SignerDown /m, /^ {2}cpr recover /m, /^ {2}configuration /m])
      assert.match(out, line);
    for (const line of out.split('\n')) assert.ok(line.length <= 80, line);
  });

  it('suggests similar topics for an unknown topic', async () => {
    const { code, err } = await cpr('explain SingerDown');
    assert.equal(code, 2);
    assert.match(err, /Unknown topic: SingerDown[^]*SignerDown/);
    assert.match((await cpr('explain lease')).out, /^Temporary overrides/);
    assert.match((await cpr('explain credential')).err, /AdminCredentialOnNode/);
  });

  it('prints the topic, page and text as JSON', async () => {
    const { out } = await cpr('explain SignerDown -o json');
    const printed = JSON.parse(out) as Record<string, string>;
    assert.deepEqual(Object.keys(printed), ['topic', 'page', 'text']);
    assert.deepEqual([printed['topic'], printed['page']], ['SignerDown', 'findings']);
  });
});
