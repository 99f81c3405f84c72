import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFileSync } from '../../../lib/atomic-file.ts';
import type { Lab } from '../../handle.ts';

/** Faults keep their backups off the node, where runbooks and tests cannot find or damage them. */
export function savedDir(lab: Lab, fault: string, node: string): string {
  return join(lab.dir, 'faults', fault, node);
}

/** Backs up files (shell patterns allowed) with their modes and symlinks, replacing any previous backup. */
export async function saveFiles(
  lab: Lab,
  fault: string,
  node: string,
  patterns: readonly string[],
): Promise<void> {
  const script = `cd / && tar -cf - ${patterns.map((pattern) => pattern.replace(/^\//, '')).join(' ')} | base64`;
  const { code, stdout, stderr } = await lab.sh(node, ['bash', '-o', 'pipefail', '-c', script]);
  if (code !== 0) throw new Error(`${node}: cannot save ${patterns.join(' ')}: ${stderr.trim()}`);
  const dir = savedDir(lab, fault, node);
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  replaceFileSync(join(dir, 'files.tar.base64'), stdout, { mode: 0o600 });
}

export function isSaved(lab: Lab, fault: string, node: string): boolean {
  return existsSync(savedDir(lab, fault, node));
}

export async function restoreFiles(lab: Lab, fault: string, node: string): Promise<void> {
  const input = readFileSync(join(savedDir(lab, fault, node), 'files.tar.base64'));
  const script = 'base64 -d | tar -C / -xpf -';
  const { code, stderr } = await lab.sh(node, ['bash', '-o', 'pipefail', '-c', script], { input });
  if (code !== 0) throw new Error(`${node}: cannot restore the files saved by ${fault}: ${stderr.trim()}`);
}

export function deleteSavedFiles(lab: Lab, fault: string, node: string): void {
  rmSync(savedDir(lab, fault, node), { recursive: true, force: true });
}
