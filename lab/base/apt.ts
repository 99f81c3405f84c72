import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mustRun } from '../../lib/process.ts';
import { aptProxies } from '../host/proxies.ts';

/** Debian package mirror. */
export interface Mirror {
  main: string;
  security: string;
  /** Keyring for both archives. Default: apt's trusted keys. */
  signedBy?: string;
}

/** apt with its own configuration and state, isolated from the host's packages, lists and locks. */
export interface PrivateApt {
  /** Path of the deb822 sources file. */
  sources: string;
  /** Unpacks packages, without their dependencies, into a directory. */
  extract(into: string, packages: readonly string[]): Promise<void>;
}

const DEBIAN: Mirror = {
  main: 'http://deb.debian.org/debian',
  security: 'http://deb.debian.org/debian-security',
};
const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';

export async function privateApt(dir: string, suite: string, signal?: AbortSignal): Promise<PrivateApt> {
  const sources = join(dir, 'sources.d', 'lab.sources');
  for (const part of ['sources.d', 'lists/partial', 'archives/partial', 'debs']) {
    await mkdir(join(dir, part), { recursive: true });
  }
  await writeFile(join(dir, 'status'), '');
  await writeFile(sources, debianSources(await hostMirror(), suite));
  const apt = (argv: readonly string[]) =>
    mustRun(['apt-get', '-qq', ...privateOptions(dir), ...argv], {
      cwd: join(dir, 'debs'),
      env: aptProxies(),
      signal,
    });
  await apt(['update']);
  return {
    sources,
    async extract(into, packages) {
      await apt(['download', ...packages]);
      for (const name of await readdir(join(dir, 'debs'))) {
        await mustRun(['dpkg', '-x', join(dir, 'debs', name), into], { signal });
        await rm(join(dir, 'debs', name));
      }
    },
  };
}

export function privateOptions(dir: string): string[] {
  const settings = {
    'Dir::Etc::sourcelist': '/dev/null',
    'Dir::Etc::sourceparts': join(dir, 'sources.d'),
    'Dir::State': dir,
    'Dir::State::lists': join(dir, 'lists'),
    'Dir::State::status': join(dir, 'status'),
    'Dir::Cache': dir,
    'Dir::Cache::archives': join(dir, 'archives'),
    // Only root can write to the directory; apt would warn that its unprivileged user cannot.
    'APT::Sandbox::User': 'root',
    // By default an unreachable mirror is only a warning, and package downloads fail later.
    'APT::Update::Error-Mode': 'any',
  };
  return Object.entries(settings).flatMap(([name, value]) => ['-o', `${name}=${value}`]);
}

/** deb822 text for `suite`, its updates and its security archive. */
export function debianSources(mirror: Mirror, suite: string): string {
  const stanza = (uri: string, suites: string) =>
    ['Types: deb', `URIs: ${uri}`, `Suites: ${suites}`, 'Components: main']
      .concat(mirror.signedBy ? [`Signed-By: ${mirror.signedBy}`] : [])
      .join('\n');
  return `${stanza(mirror.main, `${suite} ${suite}-updates`)}\n\n${stanza(mirror.security, `${suite}-security`)}\n`;
}

async function hostMirror(): Promise<Mirror> {
  const files = ['/etc/apt/sources.list'];
  const dir = '/etc/apt/sources.list.d';
  if (existsSync(dir)) for (const name of (await readdir(dir)).sort()) files.push(join(dir, name));
  const texts = await Promise.all(
    files.filter((file) => existsSync(file)).map((file) => readFile(file, 'utf8')),
  );
  const mirror = mirrorIn(texts.join('\n\n'));
  return existsSync(KEYRING) ? { ...mirror, signedBy: KEYRING } : mirror;
}

/**
 * Finds the Debian mirror in the host's apt sources (one-line or deb822 format), because corporate machines often
 * cannot reach any other. Third-party archives have different paths. Falls back to the official mirror.
 */
export function mirrorIn(aptSources: string): Mirror {
  const uris = aptSources
    .split('\n')
    .filter((line) => !line.trimStart().startsWith('#'))
    .flatMap((line) => line.match(/\b[a-z+]+:\/{1,3}[^\s\]]+/g) ?? []);
  const main = uris.find((uri) => /\/debian(\.list)?\/?$/.test(uri));
  const security = uris.find((uri) => /\/debian-security(\.list)?\/?$/.test(uri));
  if (!main) return DEBIAN;
  return { main, security: security ?? main.replace(/debian(\.list)?\/?$/, 'debian-security$1') };
}
