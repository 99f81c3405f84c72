import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { gzipSync } from 'node:zlib';
import {
  fileOf,
  type Files,
  inArchive,
  inDirectory,
  readGathered,
  standardFiles,
  summaryOf,
  tarOf,
  temporaryDirectory,
} from './support/archives.ts';

const healthy = [
  'master-0: Ready True, member 8e9e05c52164694d',
  'master-1: Ready True, member 8e9e05c52164694e',
  'master-2: Ready True, member 8e9e05c52164694f',
  'etcd operator: known',
];

function below(folder: string, files: Files = standardFiles()): Files {
  return files.map(([path, text]) => [`${folder}/${path}`, text]);
}

describe('a must-gather is found and read', () => {
  const inner = 'quay-io-openshift-release-dev-ocp-v4-0-art-dev-sha256-0a1b';

  it('in the directory that oc creates, its subdirectory, or a parent directory', async (t) => {
    for (const folder of [
      '.',
      inner,
      `must-gather.local.42/${inner}`,
      `case-1/must-gather.local.42/${inner}`,
    ])
      assert.deepEqual(summaryOf(await readGathered(inDirectory(t, below(folder)))), healthy, folder);
  });

  it('in an archive, compressed or not, regardless of its extension', async (t) => {
    const tar = await tarOf(below(`must-gather.local.42/${inner}`));
    for (const path of [fileOf(t, tar), fileOf(t, tar, 'x.tar'), fileOf(t, gzipSync(tar), 'x.tar')])
      assert.deepEqual(summaryOf(await readGathered(path)), healthy);
  });

  it('with individually compressed files', async (t) => {
    const files = standardFiles().map(([path, text]): Files[0] => [`${path}.gz`, gzipSync(text)]);
    assert.deepEqual(summaryOf(await readGathered(inDirectory(t, files))), healthy);
  });

  it('but not through a symlink, which could point outside it', async (t) => {
    const elsewhere = inDirectory(t, standardFiles());
    const directory = temporaryDirectory(t);
    symlinkSync(elsewhere, join(directory, 'must-gather'));
    await assert.rejects(readGathered(directory), /No must-gather found/);
  });
});

const nodeFile = (version: string, ready: string) =>
  [
    'kind: Node',
    'metadata:',
    '  labels:',
    '    node-role.kubernetes.io/master: ""',
    '  name: master-0',
    `  resourceVersion: "${version}"`,
    'status:',
    '  conditions:',
    `  - status: "${ready}"`,
    '    type: Ready',
    '',
  ].join('\n');

it('the newest copy of an object is used, regardless of its location', async (t) => {
  const copies: Files = [
    ['a/cluster-scoped-resources/core/nodes/master-0.yaml', nodeFile('99', 'True')],
    ['b/cluster-scoped-resources/core/nodes/master-0.yaml', nodeFile('100', 'False')],
    ['c/cluster-scoped-resources/core/nodes/master-0.yaml', nodeFile('9', 'True')],
  ];
  for (const files of [copies, copies.toReversed()])
    assert.equal(
      summaryOf(await readGathered(await inArchive(t, files)))[0],
      'master-0: Ready False, member unknown',
    );
});

it('a node with an invalid name is omitted, because names appear in suggested commands', async (t) => {
  const files = standardFiles().map(([path, text]): Files[0] => [
    path,
    String(text).replaceAll('master-1', "'x; reboot'"),
  ]);
  const { observation } = await readGathered(inDirectory(t, files));
  assert.deepEqual(
    observation.masters.map(({ name }) => name),
    ['master-0', 'master-2'],
  );
});

describe('in a damaged must-gather', () => {
  it('everything before the damage is used, and the damage is reported', async (t) => {
    const tar = await tarOf(standardFiles());
    const archive = gzipSync(tar);
    let seen = 0;
    for (const part of [0.3, 0.6, 0.9]) {
      const { observation, damage } = await readGathered(
        fileOf(t, archive.subarray(0, archive.length * part)),
      );
      assert.match(damage.join('\n'), /truncated|Unexpected end/);
      assert.ok(observation.masters.length >= seen);
      seen = observation.masters.length;
    }
    assert.equal(seen, 3);
  });

  it('an empty file is treated as missing', async (t) => {
    const files = standardFiles().map(([path, text]): Files[0] => [
      path,
      path.startsWith('etcd_info') ? '' : text,
    ]);
    const { observation, damage } = await readGathered(await inArchive(t, files));
    assert.deepEqual(damage, []);
    assert.ok(observation.masters.every(({ member }) => member?.members.known === false));
  });

  it('an oversized file is skipped and reported', async (t) => {
    const long = 'etcd_info/object_count.json.gz';
    const files: Files = [...standardFiles(), [long, gzipSync(Buffer.alloc(17 * 1024 * 1024, '# \n'))]];
    const { damage } = await readGathered(inDirectory(t, files));
    assert.deepEqual(damage, [`${long}: the file is too large to read`]);
  });

  it('a truncated Node is unknown, rather than not Ready', async (t) => {
    const files = standardFiles().map(([path, text]): Files[0] => [
      path,
      path.endsWith('nodes/master-1.yaml') ? text.slice(0, text.indexOf('Ready') + 3) : text,
    ]);
    const { observation } = await readGathered(inDirectory(t, files));
    const ready = observation.masters.map(({ node }) => (node.known ? node.value.ready : 'unknown'));
    assert.deepEqual(ready, ['True', 'unknown', 'True']);
  });
});

describe('reading a must-gather fails', () => {
  it('if the directory contains two of them', async (t) => {
    const two = [...below('must-gather.local.1/a'), ...below('must-gather.local.2/a')];
    await assert.rejects(readGathered(inDirectory(t, two)), /more than one must-gather/);
  });

  it('for a missing or empty directory', async (t) => {
    await assert.rejects(readGathered(join(temporaryDirectory(t), 'none')), /none does not exist/);
    await assert.rejects(readGathered(temporaryDirectory(t)), /No must-gather found/);
  });
});

it('reading a must-gather can be interrupted', async (t) => {
  const path = await inArchive(t, standardFiles());
  const stop = new AbortController();
  stop.abort(new DOMException('Cancelled.', 'AbortError'));
  await assert.rejects(readGathered(path, stop.signal), { name: 'AbortError' });
});

it('ages are relative to the collection time', async (t) => {
  const { observation } = await readGathered(inDirectory(t, standardFiles()));
  assert.equal(observation.at, '2026-11-22T12:00:00.000Z');
});
