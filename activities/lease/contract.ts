import type { Lease, LeaseTargetName } from '../../domain/lease/lease.ts';
import type { LeaseReading } from '../../domain/lease/rules.ts';
import type { LeaseEnd } from '../../domain/lease/state.ts';
import type { ActResult } from '../../domain/run/acts.ts';

/** Activities on `cluster/<name>`. They are not regular actions, because a revert must run even while paused. */
export interface LeaseActivities {
  /**
   * Sets the override's key. Idempotent. Throws `LeaseForeign` if someone else set the key, and `LeaseOver` after the
   * deadline or if the override's watchdog is not running, because nothing would revert it.
   */
  setLease(input: LeaseRef): Promise<ActResult>;
  /** Restores the value from before the override. A change by someone else returns `foreign`, not an error. */
  restoreLease(input: LeaseRef): Promise<LeaseEnd>;
  /** Used to find leftover overrides. */
  readLease(input: { cluster: string; target: LeaseTargetName }): Promise<LeaseReading>;
}

export interface LeaseRef {
  cluster: string;
  lease: Lease;
}
