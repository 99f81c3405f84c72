import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Manifest, ownManifests, type OwnNames } from './own-names.ts';

const directory = join(import.meta.dirname, '../../deploy/rbac');

/** The deploy/rbac/ objects by file, with the cluster's names filled in. `pods`: include the pod transport's. */
export function readManifests(own: OwnNames, { pods }: { pods: boolean }): Map<string, Manifest[]> {
  const files = readdirSync(directory).filter((file) => file.endsWith('.yaml'));
  const all = [...files.toSorted(), ...(pods ? ['pod-lane/pod-lane.yaml'] : [])];
  return new Map(all.map((file) => [file, ownManifests(readFileSync(join(directory, file), 'utf8'), own)]));
}
