import assert from 'node:assert/strict';
import { mkdtempDisposable, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { readInherited } from '../../../client/setup/inventory/read-entry.ts';
import { loadInventory, parseInventory } from '../../../worker/config/inventory.ts';

function parse(text: string) {
  return parseInventory(text, { file: 'clusters.yaml', baseDir: '/etc/cpr' }).clusters;
}

const real = 'api: { kubeconfig: k }, masters: { m: { address: 10.0.0.1 } }';

/** An inventory with a line for each of `count` clusters. */
function fleet(count: number, keys: string, head = ''): string {
  const lines = Array.from({ length: count }, (_, number) => `  c${number}: { ${real}, ${keys} }\n`);
  return `${head}clusters:\n${lines.join('')}`;
}

const defaults = `defaults:
  ssh: { user: admin, config: ssh_config }
  taskQueue: fleet
  approvals: signed
  approvers: { allowedSigners: who }
  policy: { soak: 5m, votes: { reversible: 2, irreversible: 3 } }
`;

describe('`defaults` in an inventory', () => {
  it('give the same clusters as keys that are written out', () => {
    const writtenOut = defaults.trim().split('\n').slice(1).join(',');
    assert.deepEqual(parse(fleet(2, '', defaults)), parse(fleet(2, writtenOut)));
  });

  it('are overridden key by key', () => {
    const { c0 } = parse(fleet(1, 'taskQueue: eu, policy: { votes: { reversible: 1 } }', defaults));
    assert.equal(c0?.taskQueue, 'eu');
    assert.equal(c0.policy.soakMs, 300_000);
    assert.deepEqual(c0.policy.votes, { reversible: 1, irreversible: 3, breakGlass: 2 });
  });

  it('are not dropped by a key that was left empty', () => {
    assert.throws(() => parse(fleet(1, 'policy: { votes: }', defaults)), /c0\.policy\.votes: .*it is empty/);
  });

  it('let a cluster choose another approval mode', () => {
    for (const approvals of ['open', 'none']) {
      const { c0 } = parse(fleet(1, `approvals: ${approvals}`, defaults));
      assert.equal(c0?.policy.approvals, approvals);
      assert.equal(c0.approvers, undefined);
    }
  });

  it('give a practice cluster only the keys that it can have', () => {
    const cluster = parse(`${defaults}clusters:\n  simulated-a: { simulated: a.db }`)['simulated-a'];
    assert.equal(cluster?.policy.approvals, 'signed');
    assert.ok(!('ssh' in cluster));
  });

  for (const [mistake, message] of [
    ['policy: { soak: 5 }', /^clusters\.yaml:2: defaults\.policy\.soak: expected .*, got '5'$/],
    [
      'policy: { sook: 5m }',
      /^clusters\.yaml:2: defaults\.policy\.sook: unknown key; did you mean 'soak'\?$/,
    ],
    ['masters: {}', /^clusters\.yaml:2: defaults\.masters: unknown key; expected one of platform, [\w, ]+$/],
    [
      'approvers: { allowedSigners: who }',
      /^clusters\.yaml:2: defaults\.approvers: allowed only with [^\n]+$/,
    ],
  ] as const)
    it(`report \`${mistake}\` once, at its own line`, () => {
      assert.throws(() => parse(fleet(30, '', `defaults:\n  ${mistake}\n`)), { message });
    });

  it('apply to the cluster that cpr setup is about to add', async () => {
    await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-defaults-'));
    const file = join(directory.path, 'clusters.yaml');
    assert.equal(await readInherited(file), undefined);
    await writeFile(file, `${defaults}  platform: kubeadm\n`);
    const inherited = await readInherited(file);
    assert.deepEqual([inherited?.platformName, inherited?.ssh.user], ['kubeadm', 'admin']);
  });
});

describe('the inventory of a fleet', () => {
  it('can share settings with YAML aliases and merge keys', () => {
    const head = 'defaults:\n  policy: &policy { soak: 5m }\n';
    const inherited = parse(fleet(300, '', head));
    assert.deepEqual(parse(fleet(300, 'policy: *policy', head)), inherited);
    const merged = parse(fleet(300, 'policy: { <<: *policy, damping: 1h }', head));
    assert.deepEqual([merged['c299']?.policy.soakMs, merged['c299']?.policy.dampingMs], [300_000, 3_600_000]);
  });

  it('is refused with a line if an alias is unknown, or if aliases multiply', () => {
    assert.throws(() => parse(fleet(1, 'policy: *typo')), /clusters\.yaml:2: invalid YAML: .*typo/);
    for (const form of [(all: string) => `[${all}]`, (all: string) => `{ <<: [${all}] }`]) {
      const levels = Array.from(
        { length: 12 },
        (_, n) => `l${n + 1}: &l${n + 1} ${form(`*l${n}, `.repeat(9))}`,
      );
      assert.throws(
        () => parse(`l0: &l0 { a: b }\n${levels.join('\n')}`),
        /clusters\.yaml:2: the aliases expand/,
      );
    }
  });

  it('shows the first 20 of a repeated mistake', () => {
    assert.throws(() => parse(fleet(50, 'aprovals: open')), {
      message: /^(.*aprovals.*\n){20}.*and 30 more$/,
    });
  });

  it('cannot give two practice clusters one file', () => {
    const text = 'clusters:\n  simulated-a: { simulated: a.db }\n  simulated-b: { simulated: ./x/../a.db }';
    assert.throws(() => parse(text), /:3: clusters\.simulated-b\.simulated: .*simulated-a uses the same one/);
  });

  it('is refused by its size before it is parsed', async () => {
    await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-large-'));
    const file = join(directory.path, 'wrong.yaml');
    await writeFile(file, '');
    await truncate(file, 19_000_000);
    await assert.rejects(loadInventory(file), /wrong\.yaml: .*5 MB/);
  });
});
