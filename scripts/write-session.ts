import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Replaces the terminal session between the markers `<!-- NAME: COMMAND -->` and `<!-- end of NAME -->` of a page. */
export async function writeSession(page: string, name: string, session: string): Promise<void> {
  const path = join(import.meta.dirname, '..', page);
  const text = await readFile(path, 'utf8');
  const markers = new RegExp(`(<!-- ${name}: .* -->\\n)[^]*?(<!-- end of ${name} -->)`);
  if (!markers.test(text)) throw new Error(`${page} lacks the markers of "${name}".`);
  const block = ['', '```console', session.trimEnd(), '```', '', ''].join('\n');
  await writeFile(
    path,
    text.replace(markers, (_, begin: string, end: string) => begin + block + end),
  );
}
