import { type NodeAccess, runScript } from './run-script.ts';

/** Removes the snapshot that `cpr snapshots restore` sent to this master, if it is there. */
export async function discardStaged(access: NodeAccess, node: string, id: string): Promise<void> {
  await runScript(access, node, ['stage-snapshot.sh', 'discard'], 30_000, id);
}
