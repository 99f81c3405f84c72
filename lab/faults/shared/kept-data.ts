import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Lab } from '../../handle.ts';
import { mustRun } from '../../host/run.ts';
import { nodeDir } from '../../settings.ts';
import { isEtcdHealthy } from './etcd-members.ts';
import { forget, savedDir } from './saved-files.ts';

/**
 * Copies the data of a stopped etcd member to outside its node, unless that was done before: by then the data may be bad.
 */
export async function keepData(lab: Lab, fault: string, node: string): Promise<void> {
  const to = keptData(lab, fault, node);
  if (existsSync(to)) return;
  const unfinished = `${to}.unfinished`;
  await rm(unfinished, { recursive: true, force: true });
  mkdirSync(dirname(to), { recursive: true, mode: 0o700 });
  await mustRun(['cp', '-a', '--reflink=auto', etcdData(lab, node), unfinished]);
  renameSync(unfinished, to);
}

export function isDataKept(lab: Lab, fault: string, node: string): boolean {
  return existsSync(keptData(lab, fault, node));
}

/** Puts a stopped member's data back. The copy stays until `forgetData`, so that an interrupted healing can be repeated. */
export async function putDataBack(lab: Lab, fault: string, node: string): Promise<void> {
  await eraseData(lab, node);
  await mustRun(['cp', '-a', '--reflink=auto', `${keptData(lab, fault, node)}/.`, etcdData(lab, node)]);
}

/** The directory itself is mounted on the node, so only its content goes. */
export async function eraseData(lab: Lab, node: string): Promise<void> {
  await mustRun(['find', etcdData(lab, node), '-mindepth', '1', '-delete']);
}

export function forgetData(lab: Lab, fault: string, node: string): void {
  forget(lab, dataOf(fault), node);
}

/** Those that need their data back. One that works again forgets it: after a restore it is the data of another cluster. */
export async function stillDamaged(lab: Lab, fault: string, nodes: readonly string[]): Promise<string[]> {
  for (const node of nodes)
    if (isDataKept(lab, fault, node) && (await isEtcdHealthy(lab, node))) forgetData(lab, fault, node);
  return nodes.filter((node) => isDataKept(lab, fault, node));
}

/** Apart from the manifests that the same fault takes. */
function dataOf(fault: string): string {
  return `${fault}-data`;
}

function keptData(lab: Lab, fault: string, node: string): string {
  return join(savedDir(lab, dataOf(fault), node), 'etcd');
}

/** `/var/lib/etcd` of a node, as this machine sees it. */
function etcdData({ settings }: Lab, node: string): string {
  return join(nodeDir(settings, node), 'data/etcd');
}
