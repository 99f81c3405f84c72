import { hash } from 'node:crypto';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/**
 * The archive of released node scripts, maintained by `scripts/keep-node-scripts.ts`. `<release>.txt` has one line per
 * script: its SHA-256, then the file versions that it is assembled from. Only versions that are no longer current are stored.
 */
export const archive = join(import.meta.dirname, 'released');
export const superseded = join(archive, 'superseded');

export interface ReleasedScript {
  name: string;
  sha256: string;
  versions: string[];
}

/** Names one version of a file, such as `prelude.0f3c9a51d2e4.sh`. */
export function versionOf(file: string, text: string): string {
  return `${basename(file, '.sh')}.${hash('sha256', text).slice(0, 12)}.sh`;
}

/** The text of each current script and library, by its path in this folder. Base names are unique. */
export const sources = new Map(
  globSync('{*,lib/*}/*.sh', { cwd: import.meta.dirname }).map((file) => [
    file,
    readFileSync(join(import.meta.dirname, file), 'utf8'),
  ]),
);

/** The text of each current script and library, by version. */
export function currentVersions(): Map<string, string> {
  return new Map([...sources].map(([file, text]) => [versionOf(file, text), text]));
}

/** The scripts of one release, or of all releases. */
export function releasedScripts(release = '*'): ReleasedScript[] {
  return globSync(`${release}.txt`, { cwd: archive })
    .flatMap((manifest) => readFileSync(join(archive, manifest), 'utf8').trim().split('\n'))
    .map((line) => {
      const [sha256 = '', ...versions] = line.split(' ');
      return { name: versions.at(-1)!.replace(/\.\w+\.sh$/, '.sh'), sha256, versions };
    });
}

/** Undefined if no release has this script, or if one of its files is missing or modified. */
export function releasedCode(name: string, sha256: string): string | undefined {
  const script = releasedScripts().find((each) => each.name === name && each.sha256 === sha256);
  if (!script) return undefined;
  const current = currentVersions();
  const read = (version: string) => {
    const file = join(superseded, version);
    return current.get(version) ?? (existsSync(file) ? readFileSync(file, 'utf8') : '');
  };
  const code = script.versions.map(read).join('');
  return hash('sha256', code) === sha256 ? code : undefined;
}
