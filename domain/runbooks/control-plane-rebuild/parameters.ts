import type { MachineParameters } from '../../cluster/host/new-machine.ts';
import type { Plan } from '../../run/plan.ts';
import type { BackupContents } from './observation.ts';

export type RebuildPlan = Plan<'ControlPlaneRebuild', RebuildParameters>;

export interface RebuildParameters extends MachineParameters {
  backup: Pick<BackupContents, 'name' | 'time' | 'snapshot' | 'filesSha256' | 'node'>;
  hostname: string;
  /** The address in the backup's files. */
  oldAddress: string;
  endpoint: string;
  /** The roles of the certificates to renew. */
  renew: string[];
  warnings: string[];
}

export function isMoved({ oldAddress, machine }: RebuildParameters): boolean {
  return oldAddress !== machine.address;
}
