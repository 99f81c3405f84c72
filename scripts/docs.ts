import { writeFileSync } from 'node:fs';
import { stalePages } from './docs/pages.ts';

// Rewrites the generated tables of the manual.
for (const { path, text } of await stalePages()) {
  writeFileSync(path, text);
  console.log(`Updated ${path}`);
}
