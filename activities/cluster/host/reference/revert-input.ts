import { hasOwnFiles, onPlatform } from '../../../../domain/platform/index.ts';
import { failure } from '../../../common/failure.ts';
import type { ClusterAccess } from '../../../connections/api/cluster-api.ts';
import { observeControlPlane } from '../../control-plane/observe-control-plane.ts';
import { writing } from './compare-file.ts';
import { type ComparedMaster, compareMaster } from './compare-master.ts';
import { type Role, roleOf } from './compare-masters.ts';
import { applyEdits } from './edits.ts';

/**
 * The input of `revert-differences.sh`. A plan names its differences only by ID, because their lines may be secret.
 * `files`: the script's arguments after the programs.
 */
export async function revertInput(access: ClusterAccess, node: string, files: string[]): Promise<string> {
  const { transport, signal } = access;
  return inputFor(await compareMaster({ transport, signal, ...(await currentRoleOf(access, node)) }), files);
}

/**
 * Finds a healthy master to compare with. A kubeadm cluster with one master is not observed, because there is no other, and the
 * observation would prolong the outage.
 */
async function currentRoleOf({ cluster, transport, signal }: ClusterAccess, node: string): Promise<Role> {
  const master = { name: node, address: cluster.masters[node]!.address };
  if (Object.keys(cluster.masters).length === 1 && hasOwnFiles(cluster))
    return { master, healthy: undefined, hasOtherMasters: false, ...onPlatform(cluster) };
  return roleOf(master, await observeControlPlane(cluster, transport, signal, { withHosts: true }));
}

export function inputFor({ comparisons, config }: ComparedMaster, files: string[]): string {
  const lines = [`config ${Buffer.from(config).toString('base64')}`];
  for (let index = 0; index < files.length; index += 3) {
    const [path, sha256, ids = ''] = files.slice(index);
    const chosen = ids.split(',').map((id) => {
      const one = comparisons.get(id);
      if (one && one.difference.path === path && one.difference.sha256 === sha256) return one;
      throw failure('PreconditionFailed', `${path} or its reference has changed since the plan was made`);
    });
    const edits = chosen.flatMap(({ edit }) => edit ?? []);
    lines.push(edits[0] ? writing(applyEdits(edits[0].base, edits)) : (chosen[0]?.instruction ?? ''));
  }
  return `${lines.join('\n')}\n`;
}
