import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { readMustGather } from '../../../client/must-gather/read-must-gather.ts';
import { defaultLimits, type Limits, maxFileBytes } from '../../../client/must-gather/read/limits.ts';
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
import { zipOf, type ZipOptions } from './support/zip.ts';

const healthy = [
  'master-0: Ready True, member 8e9e05c52164694d',
  'master-1: Ready True, member 8e9e05c52164694e',
  'master-2: Ready True, member 8e9e05c52164694f',
  'etcd operator: known',
];

async function assertHealthy(path: string): Promise<void> {
  const read = await readGathered(path);
  assert.deepEqual([summaryOf(read), read.damage], [healthy, []]);
}

const needs = (program: string) => ({
  skip: spawnSync(program, ['-h']).error ? `${program} is not installed.` : false,
});
const withProgram =
  (program: string, ...flags: string[]) =>
  async (files: Files) =>
    execFileSync(program, ['-1c', ...flags], { input: await tarOf(files) });
const asZip = (options: ZipOptions) => (files: Files) => Promise.resolve(zipOf(files, options));
/** As `pzstd` writes them, each after a skippable frame. */
const inFrames = (tar: Buffer) =>
  Buffer.concat(
    [tar.subarray(0, 3000), tar.subarray(3000)].flatMap((part) => [
      Buffer.from('502a4d180400000000000000', 'hex'),
      zstdCompressSync(part),
    ]),
  );
const tarGzOf = async (files: Files) => gzipSync(await tarOf(files));

/** Incompressible, and longer than the chunks in which files are read. */
const noise = createHash('shake256', { outputLength: 400_000 }).digest();

const formats: [name: string, pack: (files: Files) => Promise<Buffer>, options?: ReturnType<typeof needs>][] =
  [
    ['tar', tarOf],
    ['tar.gz', tarGzOf],
    ['tar.gz that was compressed again', async (files) => gzipSync(await tarGzOf(files))],
    ['tar.zst', async (files) => zstdCompressSync(await tarOf(files))],
    ['tar.zst with several frames', async (files) => inFrames(await tarOf(files))],
    ['tar.xz with SHA-256', withProgram('xz', '--check=sha256'), needs('xz')],
    ['tar.xz', withProgram('xz'), needs('xz')],
    ['tar.bz2', withProgram('bzip2'), needs('bzip2')],
    ['zip', asZip({})],
    ['zip64', asZip({ zip64: true })],
    ['stored zip', asZip({ method: 0 })],
    ['streamed zip', asZip({ descriptor: true })],
    ['streamed zip64', asZip({ descriptor: true, zip64: true })],
    ['streamed, stored zip', asZip({ descriptor: true, method: 0 })],
  ];

for (const [name, pack, options = {}] of formats)
  describe(`a ${name}`, options, () => {
    it('is read, alone or inside another, whatever its name', async (t) => {
      const inner = await pack([['noise', noise], ['empty', ''], ...standardFiles()]);
      await assertHealthy(fileOf(t, inner, 'attachment'));
      await assertHealthy(
        fileOf(
          t,
          await pack([
            ['notes', noise],
            ['attachment', inner],
            ['more', 'x'],
          ]),
        ),
      );
    });

    it('gives the files before a truncation, and reports it', async (t) => {
      const whole = await pack([...standardFiles(), ['noise', noise]]);
      const read = await readGathered(fileOf(t, whole.subarray(0, -50_000)));
      assert.deepEqual(summaryOf(read), healthy);
      assert.match(read.damage.join('\n'), /truncated/);
    });
  });

describe('a zip archive', () => {
  it('from the zip program is read', needs('zip'), async (t) => {
    const cwd = inDirectory(t, standardFiles());
    await assertHealthy(fileOf(t, execFileSync('zip', ['-qr', '-', '.'], { cwd })));
    for (const flags of ['-qr', '-qr0', '-qrfz']) {
      const path = join(temporaryDirectory(t), 'case.zip');
      execFileSync('zip', [flags, path, '.'], { cwd });
      await assertHealthy(path);
    }
  });

  it('from Windows or macOS is read', async (t) => {
    const files = standardFiles().flatMap(([path, text]): Files => [
      [`must-gather.local.1/${path}`.replaceAll('/', '\\'), text],
      [`__MACOSX/must-gather.local.1/${path}`.replace(/[^/]+$/, '._$&'), '\0\u0005\u0016\u0007'],
    ]);
    await assertHealthy(fileOf(t, zipOf(files)));
  });

  it('with a changed byte is reported as damaged', async (t) => {
    const zip = zipOf(standardFiles(), { method: 0 });
    zip.write('X', zip.indexOf('+0000 UTC') + 6);
    assert.deepEqual((await readGathered(fileOf(t, zip))).damage, ['timestamp: the checksum does not match']);
  });
});

describe('an inner archive', () => {
  it('is found in a directory, and three levels deep', async (t) => {
    const zip = zipOf([['b', await tarOf([['c', await tarGzOf(standardFiles())]])]]);
    await assertHealthy(
      inDirectory(t, [
        ['case/a', zip],
        ['case/timestamp', 'x'],
      ]),
    );
  });

  it('is ignored inside or beside a must-gather', async (t) => {
    const other = await tarGzOf(
      standardFiles().map(([path, text]) => [path, String(text).replaceAll('master-', 'old-')]),
    );
    await assertHealthy(await inArchive(t, [['copy.tar.gz', other], ...standardFiles()]));
  });

  it('is not merged with another one', async (t) => {
    const inner = await tarGzOf(standardFiles());
    await assert.rejects(
      readGathered(
        await inArchive(t, [
          ['monday.tgz', inner],
          ['friday.tgz', inner],
        ]),
      ),
      {
        message: /more than one must-gather/,
        next: /monday\.tgz, friday\.tgz/,
      },
    );
  });
});

describe('the error shows how to extract', () => {
  const unsupported: [string, Buffer, RegExp][] = [
    ['7z', Buffer.from('377abcaf271c0004', 'hex'), /`7z x/],
    ['rar', Buffer.from('526172211a070100', 'hex'), /`unrar x/],
    ['encrypted zip', zipOf(standardFiles(), { encrypted: true }), /`7z x/],
    ['zip compression method 9', zipOf(standardFiles(), { method: 9 }), /`7z x/],
  ];
  for (const [name, bytes, next] of unsupported)
    it(name, async (t) => {
      for (const path of [fileOf(t, bytes, 'case'), await inArchive(t, [['case', bytes]])])
        await assert.rejects(readGathered(path), { message: new RegExp(`cannot be read: ${name}`), next });
    });

  it('bzip2, if the program is missing', async (t) => {
    const { PATH } = process.env;
    t.after(() => void (process.env['PATH'] = PATH));
    process.env['PATH'] = temporaryDirectory(t);
    await assert.rejects(readGathered(fileOf(t, Buffer.from('BZh91AY&SY'))), {
      message: /program bzip2/,
      next: /tar -xf/,
    });
  });
});

const readWithin = (path: string, limits: Partial<Limits>) =>
  readMustGather(
    path,
    { signal: new AbortController().signal, progress: () => {} },
    { ...defaultLimits, ...limits },
  );

describe('a must-gather is refused beyond the limit', () => {
  it('for files', async (t) => {
    const files = standardFiles();
    for (const path of [inDirectory(t, files), await inArchive(t, files)]) {
      await readWithin(path, { files: files.length });
      await assert.rejects(readWithin(path, { files: 5 }), { message: /limit of 5 files/, next: /specify/ });
    }
  });

  it('for size, however the data is compressed', async (t) => {
    const zeros = Buffer.alloc(2 * 1024 * 1024);
    for (const path of [
      fileOf(t, gzipSync(Buffer.concat([await tarOf(standardFiles()), zeros]))),
      fileOf(t, zipOf([['zeros', zeros]], { descriptor: true })),
      inDirectory(t, [...standardFiles(), ['nodes/a/a_logs_kubelet.gz', gzipSync(zeros)]]),
    ])
      await assert.rejects(readWithin(path, { bytes: 1024 * 1024 }), /limit of 1 MiB/);
  });

  it('for a file of zeros, without reading past its start', async (t) => {
    const zeros = Buffer.alloc(8 * 1024 * 1024);
    for (const path of [fileOf(t, zeros), fileOf(t, gzipSync(zeros))])
      await assert.rejects(readWithin(path, { bytes: 1024 * 1024 }), /starts with zeros/);
  });

  it('for size, as soon as a header declares it', async (t) => {
    const zip = zipOf([['a', 'b']], { zip64: true });
    zip.writeBigUInt64LE(2n ** 40n, 35);
    await assert.rejects(readGathered(fileOf(t, zip)), { message: /limit of 32.0 GiB/, next: /extract it/ });
  });

  it('for nesting', async (t) => {
    const zip = ['c', 'b', 'a'].reduce((inner, name) => zipOf([[name, inner]]), zipOf(standardFiles()));
    await assert.rejects(readGathered(fileOf(t, zip)), { message: /limit of 3 nested/, next: /a\/b\/c/ });
  });
});

it('an archive is read on after an oversized file', async (t) => {
  const files: Files = [
    ['etcd_info/object_count.json', Buffer.alloc(maxFileBytes + 1024 * 1024)],
    ...standardFiles(),
  ];
  for (const bytes of [await tarOf(files), zipOf(files), zipOf(files, { descriptor: true })]) {
    const read = await readGathered(fileOf(t, bytes));
    assert.deepEqual(summaryOf(read), healthy);
    assert.deepEqual(read.damage, ['etcd_info/object_count.json: the file is too large to read']);
  }
});
