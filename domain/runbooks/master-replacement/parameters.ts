import type { MachineParameters } from '../../cluster/host/new-machine.ts';
import type { MasterEntry } from '../../cluster/master-entry.ts';
import type { PlannedRemediator } from '../../cluster/platform-view.ts';
import type { MemberParameters } from '../../run/etcd/parameters.ts';
import type { Plan } from '../../run/plan.ts';
import type { JoinSource } from './observation.ts';

export type ReplacementPlan = Plan<'MasterReplacement', ReplacementParameters>;

/** The parameters on every platform. */
export interface ReplacementParameters extends MemberParameters {
  /** `uid` is absent if the Node is already gone. */
  old: { entry: MasterEntry; uid?: string };
  remediators: PlannedRemediator[];
  /** The other masters that have no member, and need a run of their own. */
  remaining: string[];
  isRescue: boolean;
  summary: Record<'plan' | 'done' | 'impact' | 'afterwards', string>;
}

export interface JoinParameters extends ReplacementParameters, MachineParameters {
  source: Pick<JoinSource, 'shared' | 'sha256' | 'isTainted'>;
  peerUrl: string;
  ignoredChecks: string[];
}

/** How long ReplacedMasterGuard watches the old address. */
export const guardDays = 30;

/**
 * Whether ReplacedMasterGuard watches for the old machine. That is unnecessary if the new machine has the same address,
 * because the two cannot both be on the network.
 */
export function isGuarded({
  old,
  machine,
  isRescue,
}: Pick<JoinParameters, 'old' | 'machine' | 'isRescue'>): boolean {
  return !isRescue && old.entry.address !== machine.entry.address;
}

export function replacedMasterGuardId(cluster: string, runId: string): string {
  return `replaced/${cluster}/${runId}`;
}
