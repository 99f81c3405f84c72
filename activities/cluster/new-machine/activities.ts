import { verifiedResult } from '../../../domain/run/activities.ts';
import { verifyNewMaster } from '../../../domain/run/postconditions/new-master.ts';
import { type ClusterRegistry, withCluster } from '../../common/cluster-registry.ts';
import { failure } from '../../common/failure.ts';
import { waitUntilStable } from '../../common/wait-until-stable.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { observeControlPlane } from '../control-plane/observe-control-plane.ts';
import { accessTo, bindToMachine, type MachineInput, resultOf, runOnMachine } from './access.ts';

interface VerifyInput extends MachineInput {
  /** The other masters that have a member. */
  others: string[];
  soakMs: number;
}

/** A network plugin may have to pull its images before the Node is Ready. */
const VERIFY_MS = 10 * 60_000;

/** Shared by MasterReplacement and ControlPlaneRebuild. */
export function createNewMachineActivities(registry: ClusterRegistry) {
  return {
    removeInstalledFiles: bindToMachine(registry)(async (access, { pins: params }: MachineInput) =>
      resultOf(params.machine.name, await runOnMachine(access, params, ['install-files.sh', 'rollback'])),
    ),
    verifyNewMaster: (input: VerifyInput) =>
      withCluster(registry, { cluster: input.cluster, nodes: input.others }, (access) => {
        const { name, entry } = input.pins.machine;
        return verify(accessTo(registry, access, name, entry), input);
      }),
  };
}

export type NewMachineActivities = ReturnType<typeof createNewMachineActivities>;

async function verify(
  { cluster, transport, signal }: ClusterAccess,
  { pins: params, others, soakMs }: VerifyInput,
) {
  const { name } = params.machine;
  const masters = Object.fromEntries(
    Object.entries(cluster.masters).filter(([node]) => [name, ...others].includes(node)),
  );
  const { proofs } = await waitUntilStable(
    async () =>
      verifyNewMaster(
        await observeControlPlane({ ...cluster, masters }, transport, signal, { withHosts: true }),
        name,
      ),
    (missing) => failure('NotYetHealthy', missing),
    {
      goal: `for the checks on ${name} to pass`,
      restored: `${name} works`,
      soakMs,
      timeoutMs: VERIFY_MS + soakMs,
      pollMs: 2000,
      signal,
    },
  );
  return { ...verifiedResult(proofs), proofs };
}
