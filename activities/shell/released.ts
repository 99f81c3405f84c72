import { hash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gunzipSync } from 'node:zlib';

/** Has one `<release>.json.gz` for each release, written by `scripts/keep-node-scripts.ts`. */
export const archive = join(import.meta.dirname, 'released');

export interface Release {
  /** For each script: its SHA-256, and the files that it is assembled from, in order. */
  scripts: Record<string, { sha256: string; files: string[] }>;
  /** The text of each file, by its base name. */
  files: Record<string, string>;
}

export function releaseNames(): string[] {
  return globSync('*.json.gz', { cwd: archive }).map((file) => basename(file, '.json.gz'));
}

export function readRelease(name: string): Release {
  return JSON.parse(gunzipSync(readFileSync(join(archive, `${name}.json.gz`))).toString()) as Release;
}

/** Undefined if no release has this script, or if one of its files is missing or modified. */
export function releasedCode(name: string, sha256: string): string | undefined {
  for (const release of releaseNames()) {
    const { scripts, files } = readRelease(release);
    if (scripts[name]?.sha256 !== sha256) continue;
    const code = scripts[name].files.map((file) => files[file]).join('');
    if (hash('sha256', code) === sha256) return code;
  }
  return undefined;
}
