import type { Observation } from '../../domain/cluster/observation.ts';
import type { RepairActivities } from '../../domain/run/scripted/outage.ts';
import { addressChangeScripts } from '../address-change/simulated.ts';
import { failure } from '../common/failure.ts';
import { configurationScripts } from '../configuration/simulated.ts';
import { approvedNode } from '../simulator/kubelet/actions.ts';
import type { SimulatedCluster } from '../simulator/state.ts';
import { checkRepair, repairFailure, repairResult } from './repair-activities.ts';

export function simulatedRepairs(cluster: SimulatedCluster, observe: () => Observation): RepairActivities {
  return {
    async runRepairScript(input) {
      approvedNode(cluster, input);
      const { script = '' } = input.action;
      const run = configurationScripts[script] ?? addressChangeScripts[script];
      if (!run) throw failure('NodeScriptFailed', `${script} is not simulated`);
      return run(cluster, input);
    },
    async verifyRepair(input) {
      const result = checkRepair(input, observe());
      if (result.missing.length > 0) throw repairFailure(result.missing.join('; '), result);
      return repairResult(result);
    },
  };
}
