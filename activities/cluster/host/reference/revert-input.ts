import type { Observation } from '../../../../domain/cluster/observation.ts';
import { withOperatorState } from '../../../../domain/diagnosis/differences/operator-state.ts';
import { hasOwnFiles, onPlatform } from '../../../../domain/platform/index.ts';
import { failure } from '../../../common/failure.ts';
import type { ClusterAccess } from '../../../connections/api/cluster-api.ts';
import { observeControlPlane } from '../../control-plane/observe-control-plane.ts';
import { writing } from './compare-file.ts';
import { type ComparedMaster, compareMaster } from './compare-master.ts';
import { roleOf } from './compare-masters.ts';
import { applyEdits } from './edits.ts';
import { takeComparison } from './recent-comparisons.ts';

/**
 * The input of `revert-differences.sh`. A plan names its differences only by ID, because their lines may be secret.
 * `files`: the script's arguments after the programs.
 */
export async function revertInput(access: ClusterAccess, node: string, files: string[]): Promise<string> {
  const { cluster, transport, signal } = access;
  const master = { name: node, address: cluster.masters[node]!.address };
  // The IDs cover the new content, and the script checks that each file is unchanged, so the recheck's result is enough.
  const recent = takeComparison(cluster.name, node);
  if (recent) return inputFor(recent, files);
  // A single kubeadm master has no other to compare with, and an observation would only prolong the outage.
  if (Object.keys(cluster.masters).length === 1 && hasOwnFiles(cluster)) {
    const role = { master, healthy: undefined, hasOtherMasters: false, ...onPlatform(cluster) };
    return inputFor(await compareMaster({ transport, signal, ...role }), files);
  }
  const observation = await observeControlPlane(cluster, transport, signal, { withHosts: true });
  const compared = await compareMaster({ transport, signal, ...roleOf(master, observation) });
  if (!hasOwnFiles(cluster)) requireStillRestorable(compared, node, observation, files);
  return inputFor(compared, files);
}

/** An operator may have begun an update since the approval. */
function requireStillRestorable(
  { differences }: ComparedMaster,
  node: string,
  observation: Observation,
  files: string[],
): void {
  const master = observation.masters.find(({ name }) => name === node)!;
  const { items } = withOperatorState(differences, master, observation);
  const withdrawn = items.find(({ path, correction }) => files.includes(path) && correction === undefined);
  if (withdrawn) throw failure('PreconditionFailed', `not restoring ${withdrawn.path}: ${withdrawn.advice}`);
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
