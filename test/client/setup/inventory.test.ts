import assert from 'node:assert/strict';
import { chmod, lstat, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { changeFile } from '../../../client/setup/files/replace-file.ts';
import { type Entry, withEntry, withoutEntry } from '../../../client/setup/inventory/entry.ts';
import { decodeTextFile } from '../../../domain/text-file.ts';
import { parseInventory } from '../../../worker/config/inventory.ts';

const file = '/etc/cpr/clusters.yaml';
const entry: Entry = {
  api: { kubeconfig: './new.kubeconfig' },
  ssh: { config: './new.ssh_config' },
  masters: { 'cp-a': '10.0.0.1', 'cp-b': '10.0.0.2' },
};
const usual = `# Zürich; do not touch
clusters:
  old:   # the first one
    api: {kubeconfig:   './old'}
\t# a comment after a tab
    masters:
      m: { address: "10.0.0.9" }
      # approvals: open

  # what comes next

temporal: { profile: 'site' }
`;

/** Encodings and line endings of the same file. */
const saved: Record<string, (text: string) => Buffer> = {
  'in UTF-8': (text) => Buffer.from(text),
  'with CRLF': (text) => Buffer.from(text.replaceAll('\n', '\r\n')),
  'with a byte-order mark': (text) => Buffer.from(`\uFEFF${text}`),
  'in UTF-16 by PowerShell': (text) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le'),
  'in big-endian UTF-16': (text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
  'with comments in Latin-1': (text) => Buffer.from(text, 'latin1'),
  'with non-breaking spaces': (text) => Buffer.from(text.replaceAll('  old', '\u00A0\u00A0old')),
  'without a final newline': (text) => Buffer.from(text.trimEnd()),
};

const forms: Record<string, string> = {
  'blocks and comments': usual,
  'four spaces': `clusters:\n    old:\n        api: { kubeconfig: a }\n        masters:\n            m:\n                address: 10.0.0.9\n`,
  'one line': `clusters: { old: { api: { kubeconfig: a }, masters: { m: { address: 10.0.0.9 } } } }\ntemporal: { profile: x }\n`,
  JSON: `{"clusters": {"old": {"api": {"kubeconfig": "a"}, "masters": {"m": {"address": "10.0.0.9"}}}}}\n`,
  'an anchor': `clusters:\n  old: &old\n    api: { kubeconfig: a }\n    masters: { m: { address: 10.0.0.9 } }\n    policy: &patient { soak: 5m }\n  older:\n    api: { kubeconfig: b }\n    masters: { m: { address: 10.0.0.8 } }\n    policy: *patient\n`,
};

const read = (bytes: Buffer) => parseInventory(decodeTextFile(bytes), { file, baseDir: '/etc/cpr' });

const refused = (next: RegExp) => (error: { kind: string; next: string }) =>
  error.kind === 'refused' && next.test(error.next);

describe('the inventory', () => {
  for (const [how, save] of Object.entries(saved)) {
    it(`saved ${how} gets the cluster, and all other bytes are preserved`, () => {
      const given = save(usual);
      const written = withEntry(file, given, 'new', entry);
      assert.ok(written);
      const { clusters, temporal } = read(written);
      assert.deepEqual(Object.keys(clusters), ['old', 'new']);
      assert.deepEqual(clusters['old'], read(given).clusters['old']);
      assert.deepEqual(clusters['new']?.masters, {
        'cp-a': { address: '10.0.0.1' },
        'cp-b': { address: '10.0.0.2' },
      });
      assert.equal(temporal?.profile, 'site');
      assert.equal(withEntry(file, written, 'new', entry), undefined, 'a second edit should change nothing');
      // The addition is contiguous, and removing it restores the original file.
      const start = given.findIndex((byte, index) => byte !== written[index]);
      const rest = given.subarray(start);
      assert.ok(written.subarray(written.length - rest.length).equals(rest));
      assert.ok(withoutEntry(file, written, 'new')?.equals(given));
    });
  }

  for (const [form, text] of Object.entries(forms)) {
    it(`written with ${form} supports adding, changing and removing a cluster`, () => {
      const given = Buffer.from(text);
      const added = withEntry(file, given, 'new', entry);
      assert.ok(added);
      const masters = { 'cp-a': '10.0.0.7', 'cp-c': '10.0.0.3' };
      const changed = withEntry(file, added, 'new', { ...entry, masters });
      assert.ok(changed);
      const { clusters } = read(changed);
      assert.deepEqual(
        { ...clusters['new']?.masters },
        Object.fromEntries(Object.entries(masters).map(([name, address]) => [name, { address }])),
      );
      const { new: _, ...others } = clusters;
      assert.deepEqual(others, read(given).clusters);
      const removed = withoutEntry(file, changed, 'new');
      assert.ok(removed);
      assert.deepEqual(read(removed), read(given));
    });
  }

  it('keeps manual edits to the entry, and changes only what differs', () => {
    const own = `clusters:
  new:
    # agreed on with Anna
    approvals: open
    api:
      kubeconfig: "./new.kubeconfig"   # made by cpr
    ssh: { config: ./new.ssh_config }
    masters:
      cp-a: { address: '10.0.0.99' }   # rack 4
      cp-b: { address: 10.0.0.2 }
    policy: { soak: 5m }
`;
    const written = withEntry(file, Buffer.from(own), 'new', entry);
    assert.equal(written?.toString(), own.replace('10.0.0.99', '10.0.0.1'));
  });

  it('can be missing, empty, or contain only comments', () => {
    for (const text of [undefined, '', '# ours\n', 'clusters: # none yet\n', 'temporal: { profile: x }\n']) {
      const written = withEntry(file, text === undefined ? undefined : Buffer.from(text), 'new', entry);
      assert.ok(written);
      assert.deepEqual(Object.keys(read(written).clusters), ['new'], text);
      assert.ok(written.toString().startsWith((text ?? '').trimEnd()), text);
    }
  });

  it('is not edited if that is unsafe, and the refusal shows the lines to add manually', () => {
    const alias = `clusters:\n  old: &old\n    api: { kubeconfig: a }\n    masters: { m: { address: 10.0.0.9 } }\n  new: *old\n`;
    const shared = `clusters:\n  new:\n    api: { kubeconfig: a }\n    masters: { m: { address: 10.0.0.9 } }\n    policy: &p { soak: 5m }\n  old:\n    api: { kubeconfig: b }\n    masters: { m: { address: 10.0.0.8 } }\n    policy: *p\n`;
    assert.throws(
      () => withEntry(file, Buffer.from(alias), 'new', entry),
      refused(/cp-a: \{ address: 10\.0\.0\.1 \}/),
    );
    assert.throws(() => withoutEntry(file, Buffer.from(shared), 'new'), refused(/Edit the file manually/));
    assert.throws(() => withEntry(file, Buffer.from('clusters: [a'), 'new', entry));
  });
});

describe('a file that setup changes', () => {
  let directory: string;
  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'cpr-files-'));
  });
  after(() => rm(directory, { recursive: true, force: true }));

  it('keeps its mode, and is written through a symlink', async () => {
    const [target, link] = [join(directory, 'real.yaml'), join(directory, 'link.yaml')];
    await writeFile(target, 'old');
    await chmod(target, 0o640);
    await symlink('real.yaml', link);
    await changeFile(link, (bytes) => Buffer.from(`${bytes?.toString()}, new`));
    assert.equal(await readFile(target, 'utf8'), 'old, new');
    assert.equal((await stat(target)).mode & 0o777, 0o640);
    assert.ok((await lstat(link)).isSymbolicLink());
  });

  it('is created with owner-only permissions if it holds a credential', async () => {
    const path = join(directory, 'deep', 'kubeconfig');
    await changeFile(path, () => Buffer.from('secret'), { mode: 0o600 });
    assert.equal((await stat(path)).mode & 0o777, 0o600);
  });

  it('is unchanged, and no temporary file remains, if the change fails', async () => {
    const path = join(directory, 'stays.yaml');
    await writeFile(path, 'old');
    await assert.rejects(
      changeFile(path, () => {
        throw new Error('no');
      }),
      /no/,
    );
    assert.equal(await readFile(path, 'utf8'), 'old');
    assert.ok(!(await readdir(directory)).some((name) => name.includes('unfinished')));
  });

  it('causes an error that names an unwritable directory', async () => {
    const path = join(directory, 'a-file');
    await writeFile(path, '');
    await assert.rejects(
      changeFile(join(path, 'clusters.yaml'), () => Buffer.from('')),
      { name: 'SetupError', message: /Cannot write to .*a-file: / },
    );
  });

  it('loses no change when eight are made concurrently', async () => {
    const path = join(directory, 'busy.yaml');
    const names = Array.from({ length: 8 }, (_, index) => `c${index}`);
    await Promise.all(
      names.map((name) =>
        changeFile(path, (bytes) =>
          withEntry(path, bytes, name, { ...entry, masters: { m: `10.0.1.${name.slice(1)}` } }),
        ),
      ),
    );
    const { clusters } = read(await readFile(path));
    assert.deepEqual(Object.keys(clusters).toSorted(), names.toSorted());
  });
});

it('enables the configuration record, and a later setup keeps it', () => {
  const enabled = withEntry(file, Buffer.from(usual), 'new', { ...entry, recordConfiguration: true })!;
  const { clusters } = parseInventory(enabled.toString(), { file, baseDir: '/' });
  assert.partialDeepStrictEqual(clusters['new'], { recordConfiguration: true });
  assert.equal(withEntry(file, enabled, 'new', { ...entry, recordConfiguration: false }), undefined);
});
