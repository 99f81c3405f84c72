import { hostOf } from '../../cluster/etcd/addresses.ts';
import { defineRunbook } from '../../run/define-runbook.ts';
import type { PlanSummary } from '../../run/runbook.ts';
import { timeText } from '../../text.ts';
import { decideRebuild, rebuildRefusals } from './decide.ts';
import { isMoved, type RebuildParameters, type RebuildPlan } from './parameters.ts';
import { rebuildSteps } from './steps.ts';

/** Turns a blank machine into a kubeadm control plane. Only a rescue can run it, because no worker has the backup's key. */
export const controlPlaneRebuild = defineRunbook({
  name: 'ControlPlaneRebuild',
  command: 'rescue',
  title: 'Rebuild the control plane from a backup',
  purpose: 'rebuilds the control plane from a backup',
  refusals: rebuildRefusals,
  healthyRefusal: 'OldControlPlaneResponds',
  decide: decideRebuild,
  steps: rebuildSteps,
  summary,
  achieved: ({ target, pins: params }) => ({
    sentence: `The control plane runs on ${target} again. ${lossOf(params)}`,
    handOver: afterwards(params),
  }),
});

function summary({ because, target, pins: params }: RebuildPlan): Omit<PlanSummary, 'steps'> {
  const { backup, machine, hostname, warnings } = params;
  const hostnameNote = hostname === target ? '' : ` ${hostname}`;
  return {
    title: 'every master was lost',
    problem: because,
    plan: `Restore the data and files in ${backup.name}, and start the machine${hostnameNote} as the master ${target} at ${machine.address}.`,
    done: `Control plane restored on ${target} from ${backup.name}.`,
    impact: [
      lossOf(params),
      'Pods that were created since then are stopped.',
      'By approving, you confirm that every old master is erased, or is off and will stay off: it would run a second cluster.',
      ...addressAdvice(params),
      ...warnings,
    ].join(' '),
    success: 'Recovered when the API and the controllers work, and the Node is Ready.',
    afterwards: afterwards(params),
  };
}

function lossOf({ backup }: RebuildParameters): string {
  return `Every change after ${timeText(backup.time)} is lost.`;
}

function addressAdvice(params: RebuildParameters): string[] {
  const {
    endpoint,
    oldAddress,
    machine: { address },
  } = params;
  if (!isMoved(params)) return [];
  return hostOf(`https://${endpoint}`) === oldAddress
    ? [
        `Worker nodes reconnect only after you replace ${oldAddress} with ${address} in their /etc/kubernetes/kubelet.conf, and restart their kubelets.`,
      ]
    : [`${endpoint} must lead to ${address}.`];
}

function afterwards(params: RebuildParameters): string {
  return [
    ...addressAdvice(params),
    'Restart the kubelet of any node that joined after the backup, and take a new backup.',
  ].join(' ');
}
