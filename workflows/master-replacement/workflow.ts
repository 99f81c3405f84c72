import { perPlatform } from '../../domain/platform/index.ts';
import type { ReplacementPlan } from '../../domain/runbooks/master-replacement/parameters.ts';
import { masterReplacement } from '../../domain/runbooks/master-replacement/runbook.ts';
import type { Procedure } from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { joinMachine } from './kubeadm.ts';
import { observeReplacement } from './observe.ts';
import { awaitNewMachine } from './openshift.ts';

/** Replaces a master that is gone for good. */
export function MasterReplacement(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: masterReplacement,
    observe: observeReplacement,
    procedure: replaceMaster,
  });
}

const procedureOn = perPlatform<(plan: never) => Procedure>({
  kubeadm: joinMachine,
  openshift: awaitNewMachine,
});

export function replaceMaster(plan: ReplacementPlan): Procedure {
  // A plan has the parameters of its own platform.
  return procedureOn(plan.pins)(plan as never);
}
