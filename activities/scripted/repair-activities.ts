import type { Observation } from '../../domain/cluster/observation.ts';
import { headlineOf } from '../../domain/diagnosis/finding.ts';
import { findRemainingFault } from '../../domain/diagnosis/repairs/remaining-fault.ts';
import { type ActivityResult, verifiedResult } from '../../domain/run/activities.ts';
import { nodeScripts } from '../../domain/run/node-scripts.ts';
import type { VerificationResult } from '../../domain/run/postconditions/postcondition.ts';
import { evaluateConditions } from '../../domain/run/scripted/conditions.ts';
import { outageReads } from '../../domain/run/scripted/observation.ts';
import type {
  RepairActivities,
  RepairScriptInput,
  VerifyRepairInput,
} from '../../domain/run/scripted/outage.ts';
import { stepsOf } from '../../domain/run/scripted/structure.ts';
import { whyWipeMustWait } from '../../domain/runbooks/configuration-repair/wipe-storage.ts';
import { runbookNamed } from '../../domain/runbooks/index.ts';
import { observeControlPlane } from '../cluster/control-plane/observe-control-plane.ts';
import { revertInput } from '../cluster/host/reference/revert-input.ts';
import { type ClusterRegistry, withCluster } from '../common/cluster-registry.ts';
import { failure } from '../common/failure.ts';
import { redact } from '../common/redact.ts';
import { waitUntilStable } from '../common/wait-until-stable.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { requireValue } from '../connections/node/script-values.ts';

const CHECKS_PER_COMPARISON = 5;

interface RepairCheck extends VerificationResult {
  remainingFault?: string;
  isUnobserved?: true;
}

/** The activities of the runbooks with `repairsOutage`. */
export function createRepairActivities(registry: ClusterRegistry): RepairActivities {
  return {
    runRepairScript: (input) =>
      withCluster(registry, input, (access) => runRepairScript(registry, access, input)),
    verifyRepair: (input) => withCluster(registry, input, (access) => verifyRepair(access, input)),
  };
}

async function runRepairScript(
  registry: ClusterRegistry,
  { transport, signal }: ClusterAccess,
  { cluster, node, runId, mode, action }: RepairScriptInput,
): Promise<ActivityResult> {
  const name = mode === 'run' ? action.script : action.rollback;
  const script = nodeScripts.find((one) => one === name);
  if (!script) throw failure('PreconditionFailed', `this worker has no node script ${name}`);
  const args = [node, mode, ...(action.args ?? [])];
  const call = { node, runId, script, args, timeoutMs: action.timeoutSeconds * 1000, signal };
  let values = await transport.run(call);
  if (values['needsInput'] !== undefined) {
    // Like a verification, this read uses the worker's own scripts instead of the approved ones. That is safe, because
    // only the differences with the approved IDs are reverted.
    const input = await withCluster(registry, { cluster }, (access) =>
      script === 'wipe-storage.sh'
        ? permissionToWipe(access, node)
        : revertInput(access, node, args.slice(3)),
    );
    values = await transport.run({ ...call, input });
  }
  return { changed: true, sentence: `${node}: ${redact(requireValue(values, 'output'), 600)}` };
}

/** Checks the other masters in the activity that wipes, so that the check is never old. */
async function permissionToWipe(
  { cluster, transport, signal }: ClusterAccess,
  node: string,
): Promise<string> {
  const observation = await observeControlPlane(cluster, transport, signal, { withHosts: true });
  const master = observation.masters.find(({ name }) => name === node);
  const because = master ? whyWipeMustWait(master, observation) : 'it is no longer in the inventory';
  if (because !== undefined) throw failure('PreconditionFailed', `not wiping ${node}: ${because}`);
  return 'the other masters are healthy';
}

async function verifyRepair({ cluster, transport, signal }: ClusterAccess, input: VerifyRepairInput) {
  const { action, soakMs } = input;
  let checks = 0;
  const check = async () => {
    // Only some checks compare the configuration, because the comparison slows down the programs that are starting.
    const options = { ...outageReads, withDifferences: ++checks % CHECKS_PER_COMPARISON === 0 };
    return checkRepair(input, await observeControlPlane(cluster, transport, signal, options));
  };
  const result = await waitUntilStable(check, repairFailure, {
    goal: `for the checks on ${action.node} to pass`,
    restored: `${action.node} works`,
    soakMs,
    timeoutMs: action.timeoutSeconds * 1000 + soakMs,
    pollMs: 3000,
    signal,
    isFinal: ({ remainingFault }) => remainingFault !== undefined,
  });
  return repairResult(result);
}

export function checkRepair({ runbook, action }: VerifyRepairInput, observation: Observation): RepairCheck {
  const definition = runbookNamed(runbook)?.definition;
  const step = definition && stepsOf(definition).find(({ id }) => id === action.step);
  if (step?.kind !== 'verify')
    throw failure('RunbookChanged', `${runbook} no longer has the step ${action.step}`);
  const master = observation.masters.find(({ name }) => name === action.node);
  if (!master) throw failure('UnknownNode', `${action.node} is no longer in the inventory`);
  const failed = [master.kubelet, master.host].find((reading) => reading?.known === false);
  if (failed) return { proofs: [], missing: [failed.why], isUnobserved: true };
  const result = evaluateConditions(step.until, master, observation);
  const remaining =
    result.missing.length > 0 && action.repairs && findRemainingFault(master, observation, action.repairs);
  if (!remaining) return result;
  return {
    proofs: [`the original fault on ${master.name} is gone`],
    missing: [],
    remainingFault: headlineOf(remaining),
  };
}

/** Only a failure that was observed may cause a rollback. */
export function repairFailure(missing: string, { isUnobserved }: RepairCheck): Error {
  return failure(isUnobserved ? 'PreconditionFailed' : 'NotYetHealthy', missing);
}

export function repairResult({ proofs, remainingFault }: RepairCheck): ActivityResult {
  return {
    ...verifiedResult(proofs),
    proofs,
    ...(remainingFault && { remainingFault }),
  };
}
