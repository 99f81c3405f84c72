import type { LentSetting } from '../cluster/observation.ts';
import type { Lease, LeaseTargetName } from './lease.ts';

/** An override that is still set, with no run or watchdog left to revert it. */
export interface LeftLease {
  lease: Lease;
  /** What reverting does to the key and its parent field. */
  back: string;
}

interface Seen {
  target: LeaseTargetName;
  facts: string[];
  source: string;
}

export interface LeftLeases {
  /** Unchanged since the override was set, so they can be reverted. */
  held: (LeftLease & { source: string })[];
  /** Annotated as overridden but modified afterwards, so they need manual review. */
  changed: Seen[];
  /** Settings that could not be read. */
  unread: Seen[];
}

/** `watched`: a watchdog is running and will revert everything. */
export function leftLeases(settings: readonly LentSetting[], watched: boolean): LeftLeases {
  const left: LeftLeases = { held: [], changed: [], unread: [] };
  if (watched) return left;
  for (const { target, lease: reading } of settings) {
    const { source } = reading;
    if (!reading.known) {
      left.unread.push({ target, facts: [`could not read ${target}: ${reading.why}`], source });
    } else if (reading.value.state === 'held') {
      const { lease, back } = reading.value;
      left.held.push({ lease, back, source });
    } else if (reading.value.state === 'foreign' && reading.value.noted) {
      left.changed.push({ target, facts: reading.value.evidence, source });
    }
  }
  return left;
}

export function factOfLease({ target, owner, deadline }: Lease): string {
  return `${target}: overridden by ${owner.workflow} (run ${owner.run}) until ${deadline}`;
}
