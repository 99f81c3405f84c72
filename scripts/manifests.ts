import { writeFileSync } from 'node:fs';
import { plainManifests } from './chart/plain-manifests.ts';

// Rewrites the plain manifests from the Helm chart.
for (const { path, text } of await plainManifests()) {
  writeFileSync(path, text);
  console.log(`Wrote ${path}`);
}
