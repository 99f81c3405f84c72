import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { causesIn } from '../../diagnosis/repairs/causes.ts';
import { checkMayChange } from '../../run/scripted/conditions.ts';
import { type Condition, type ScriptedSummary, scriptStep } from '../../run/scripted/definition.ts';
import { ofKind } from './corrections/correction.ts';

export function isWiping(master: MasterObservation, observation: Observation): boolean {
  return ofKind(master, observation, 'storage-damaged').length > 0;
}

/** The master may still run its etcd member, and cannot start one again until the images are pulled. */
export const mayWipe: Condition = {
  description: 'the other masters are healthy',
  advice: 'Repair the other masters first. `cpr diagnose` shows how to wipe the storage manually.',
  check: (master, observation) =>
    !isWiping(master, observation) || (whyWipeMustWait(master, observation) ?? true),
};

/** A master whose storage is damaged too, or that is about to reboot, still looks healthy. */
export function whyWipeMustWait(master: MasterObservation, observation: Observation): string | undefined {
  const isOtherDamaged = causesIn(observation).some(
    ({ node, misconfiguration }) => node !== master.name && misconfiguration?.kind === 'storage-damaged',
  );
  if (isOtherDamaged) return "another master's storage is damaged too";
  const updating = observation.masters.find((other) => {
    const { current, desired } = valueOf(other.node)?.machineConfig ?? {};
    return other !== master && current !== desired;
  });
  if (updating) return `${updating.name} is being updated, which may reboot it`;
  return checkMayChange(master, observation)?.because;
}

export const wipeSteps = [
  scriptStep({
    id: 'check-images',
    title: 'Prove that every image can be pulled again',
    script: 'check-images.sh',
    timeoutSeconds: 3600,
    when: isWiping,
    changes: () => [],
    rollback: 'not needed',
  }),
  scriptStep({
    id: 'wipe-storage',
    title: "Stop all pods and wipe CRI-O's storage",
    script: 'wipe-storage.sh',
    timeoutSeconds: 1200,
    when: isWiping,
    changes: () => [{ what: "CRI-O's images and containers", from: 'damaged', to: 'deleted' }],
    rollback: 'impossible',
  }),
];

export function summaryOfWipe(node: string): Omit<ScriptedSummary, 'problem'> {
  return {
    plan: `On ${node}, delete the images and containers in /var/lib/containers/storage, and let the kubelet pull the images again.`,
    impact: `Stops every pod on ${node} without draining it, including its etcd member, until the images have been pulled. Podman's containers are deleted too. Volumes and etcd's data are kept.`,
    afterwards: 'If the node did not lose power, check its disk, or the damage may return.',
  };
}
