import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { debianSources, mirrorIn, privateApt } from '../../../lab/base/apt.ts';
import { packageProgress } from '../../../lab/base/root.ts';

describe("the host's Debian mirror", () => {
  const cases: [string, string, { main: string; security: string }][] = [
    [
      'is read from deb822 sources',
      'Types: deb\nURIs: http://mirror.corp/debian\nSuites: bookworm\n\nTypes: deb\nURIs: http://mirror.corp/debian-security\nSuites: bookworm-security\n',
      { main: 'http://mirror.corp/debian', security: 'http://mirror.corp/debian-security' },
    ],
    [
      'is read from one-line sources, with or without options',
      'deb [signed-by=/k.gpg] https://ftp.example/debian/ trixie main\ndeb https://ftp.example/debian-security trixie-security main\n',
      { main: 'https://ftp.example/debian/', security: 'https://ftp.example/debian-security' },
    ],
    [
      'is read from the mirror lists of cloud images',
      'URIs: mirror+file:///etc/apt/mirrors/debian.list\nURIs: mirror+file:///etc/apt/mirrors/debian-security.list\n',
      {
        main: 'mirror+file:///etc/apt/mirrors/debian.list',
        security: 'mirror+file:///etc/apt/mirrors/debian-security.list',
      },
    ],
    [
      'derives the security archive if the sources list none',
      'deb http://mirror.corp/debian trixie main\n',
      { main: 'http://mirror.corp/debian', security: 'http://mirror.corp/debian-security' },
    ],
    [
      'defaults to deb.debian.org if the sources list no Debian mirror',
      '# deb http://old.example/debian trixie main\ndeb http://archive.ubuntu.com/ubuntu noble main\ndeb https://download.docker.com/linux/ubuntu noble stable\n',
      { main: 'http://deb.debian.org/debian', security: 'http://deb.debian.org/debian-security' },
    ],
  ];
  for (const [title, sources, mirror] of cases) it(title, () => assert.deepEqual(mirrorIn(sources), mirror));

  it('produces sources for another suite, including updates and security', () => {
    const text = debianSources(
      { main: 'http://m/debian', security: 'http://m/sec', signedBy: '/k.gpg' },
      'trixie',
    );
    assert.equal(
      text,
      'Types: deb\nURIs: http://m/debian\nSuites: trixie trixie-updates\nComponents: main\nSigned-By: /k.gpg\n\n' +
        'Types: deb\nURIs: http://m/sec\nSuites: trixie-security\nComponents: main\nSigned-By: /k.gpg\n',
    );
  });
});

describe('apt', { skip: existsSync('/usr/bin/apt-get') ? false : 'apt-get is not installed' }, () => {
  it('uses HTTP_PROXY, and fails when it cannot reach the mirror', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'cpr-apt-'));
    const proxy = createServer((_, response) => response.writeHead(503).end());
    await new Promise<void>((listening) => proxy.listen(0, '127.0.0.1', listening));
    const address = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const environment = {
      HTTP_PROXY: address,
      HTTPS_PROXY: address,
      NO_PROXY: '',
      http_proxy: '',
      https_proxy: '',
      no_proxy: '',
      APT_CONFIG: join(directory, 'apt.conf'),
    };
    const before = Object.keys(environment).map((name) => [name, process.env[name] ?? '']);
    await writeFile(environment.APT_CONFIG, 'Acquire::Retries "0";\n');
    Object.assign(process.env, environment);
    try {
      await assert.rejects(privateApt(directory, 'trixie'), /Failed to fetch .* 503 /);
    } finally {
      Object.assign(process.env, Object.fromEntries(before));
      proxy.closeAllConnections();
      proxy.close();
      await rm(directory, { recursive: true });
    }
  });
});

describe('Debian installation progress', () => {
  const cases: [string, string | undefined][] = [
    ['Get:12 http://m/debian trixie/main amd64 curl amd64 8.14 [269 kB]', 'downloading package 12: curl'],
    ['Unpacking libc6:amd64 (2.41-12) ...', 'unpacking libc6'],
    ['Setting up systemd (257.8-1) ...', 'setting up systemd'],
    ['I: running apt-get update...', undefined],
  ];
  for (const [line, expected] of cases) {
    it(`after "${line}" is ${expected ?? 'unknown'}`, () => assert.equal(packageProgress(line), expected));
  }
});
