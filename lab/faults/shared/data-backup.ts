import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { mustRun } from '../../../lib/process.ts';
import type { Lab } from '../../handle.ts';
import { ETCD_DISK } from '../../kubeadm/customized.ts';
import { nodeDir } from '../../settings.ts';
import { isEtcdHealthy } from './etcd-members.ts';
import { deleteSavedFiles, savedDir } from './saved-files.ts';

/** Backs up a stopped member's data off the node. Never overwrites a backup: the data may be damaged by now. */
export async function backUpData(lab: Lab, fault: string, node: string): Promise<void> {
  const to = dataBackupDir(lab, fault, node);
  if (existsSync(to)) return;
  const unfinished = `${to}.unfinished`;
  await rm(unfinished, { recursive: true, force: true });
  mkdirSync(dirname(to), { recursive: true, mode: 0o700 });
  await mustRun(['cp', '-a', '--reflink=auto', etcdData(lab, node), unfinished]);
  renameSync(unfinished, to);
}

export function hasDataBackup(lab: Lab, fault: string, node: string): boolean {
  return existsSync(dataBackupDir(lab, fault, node));
}

/** Restores a stopped member's data. The backup stays until `deleteDataBackup`, so `lab heal` can be retried. */
export async function restoreData(lab: Lab, fault: string, node: string): Promise<void> {
  await eraseData(lab, node);
  await mustRun(['cp', '-a', '--reflink=auto', `${dataBackupDir(lab, fault, node)}/.`, etcdData(lab, node)]);
}

/** Deletes only the contents, because the directory is a mount point on the node. */
export async function eraseData(lab: Lab, node: string): Promise<void> {
  await mustRun(['find', etcdData(lab, node), '-mindepth', '1', '-delete']);
}

export function deleteDataBackup(lab: Lab, fault: string, node: string): void {
  deleteSavedFiles(lab, dataOf(fault), node);
}

/** Nodes that still need their data. A healthy node's backup is deleted: after a restore, it is another cluster's. */
export async function stillDamaged(lab: Lab, fault: string, nodes: readonly string[]): Promise<string[]> {
  for (const node of nodes)
    if (hasDataBackup(lab, fault, node) && (await isEtcdHealthy(lab, node)))
      deleteDataBackup(lab, fault, node);
  return nodes.filter((node) => hasDataBackup(lab, fault, node));
}

/** Separate from the same fault's manifest backup. */
function dataOf(fault: string): string {
  return `${fault}-data`;
}

function dataBackupDir(lab: Lab, fault: string, node: string): string {
  return join(savedDir(lab, dataOf(fault), node), 'etcd');
}

/** Host path of the node's etcd data directory. */
function etcdData({ settings, customized }: Lab, node: string): string {
  return join(nodeDir(settings, node), 'data', customized ? ETCD_DISK : 'etcd');
}
