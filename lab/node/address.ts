import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFileSync } from '../../lib/atomic-file.ts';
import { addressOf, type LabSettings } from '../settings.ts';

/** The node's original address, unless a fault has changed it. */
export function currentAddress(settings: LabSettings, node: string): string {
  return changed(settings)[node] ?? addressOf(settings, node);
}

/** Records the node's new address, or removes the record if it is the original address. */
export function recordAddress(settings: LabSettings, node: string, address: string): void {
  const { [node]: _before, ...others } = changed(settings);
  const now = address === addressOf(settings, node) ? others : { ...others, [node]: address };
  replaceFileSync(fileOf(settings), `${JSON.stringify(now, null, 2)}\n`);
}

function changed(settings: LabSettings): Record<string, string> {
  const file = fileOf(settings);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>) : {};
}

function fileOf({ dir }: LabSettings): string {
  return join(dir, 'addresses.json');
}
