import { known } from '../../domain/cluster/reading.ts';
import { isCause } from '../../domain/diagnosis/causes/causes.ts';
import { type Finding, headlineOf } from '../../domain/diagnosis/finding.ts';
import { resultOf } from '../../domain/diagnosis/result.ts';
import { chooseRunbook } from '../../domain/runbooks/choose-runbook.ts';
import { observeMembers } from '../health-check/observe-members.ts';
import { decisions, labelled, observeBriefly } from '../temporal/activities.ts';
import { describeFailure } from '../temporal/failures.ts';
import { patchedBefore050 } from '../temporal/patches.ts';
import type { Ending, Run } from './run.ts';

/** A runbook verifies only its own repair. If the cluster has another fault, the ending names the runbook for it. */
export async function withNextRunbook(run: Run, ending: Ending): Promise<Ending> {
  if (!['healed', 'owed'].includes(ending.status) || !patchedBefore050('name-next-runbook')) return ending;
  const { cluster, runbook, plan } = run.state;
  const advise = (advice: string) => ({ ...ending, handOver: `${advice} ${ending.handOver ?? ''}`.trim() });
  try {
    // The ending already covers anything that this run left unfinished.
    const findings = (await diagnose(run)).filter(
      ({ remedy }) =>
        run.remainingFault !== undefined ||
        'page' in remedy ||
        remedy.runbook !== runbook ||
        remedy.target !== plan?.target,
    );
    const next = chooseRunbook(findings);
    if (next?.runbook.command !== 'recover') {
      const critical = findings.find((one) => isCause(one) && one.severity === 'critical');
      return critical && ending.status === 'healed'
        ? advise(`Another fault remains: ${headlineOf(critical)}. Run "cpr diagnose ${cluster}".`)
        : ending;
    }
    const { name } = next.runbook;
    if (name === runbook && ending.owed?.isNextRun) return { ...ending, nextRunbook: name };
    const advice = `Another fault remains: ${headlineOf(next.finding)}. "cpr recover ${cluster}" starts ${name}.`;
    return { ...advise(advice), nextRunbook: name };
  } catch (error) {
    return advise(
      `The check for other faults failed (${describeFailure(error).message}). Run "cpr diagnose ${cluster}".`,
    );
  }
}

async function diagnose({ request: { cluster }, runId, state }: Run): Promise<Finding[]> {
  const observation = await observeBriefly(cluster, 'Check for other faults');
  const etcd = await observeMembers(observation);
  const open = known({ runs: [runId], leaseWatched: true }, 'this run');
  const findings = await decisions.diagnoseObservation.executeWithOptions(labelled('Diagnose'), [
    { observation, open, ...(etcd && { etcd }) },
  ]);
  state.finalCheck = resultOf(observation, findings, etcd);
  return findings;
}
