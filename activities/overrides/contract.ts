import type { Override, OverrideTargetName } from '../../domain/overrides/override.ts';
import type { OverrideReading } from '../../domain/overrides/rules.ts';
import type { LeaseEnd } from '../../domain/overrides/state.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';

/** Activities on `cluster/<name>`. They are not regular actions, because a revert must run even while paused. */
export interface OverrideActivities {
  /**
   * Sets the override's key. Idempotent. Throws `LeaseForeign` if someone else set the key, and `LeaseOver` after the
   * deadline or if the override's watchdog is not running, because nothing would revert it.
   */
  setLease(input: OverrideRef): Promise<ActivityResult>;
  /** Restores the value from before the override. A change by someone else returns `foreign`, not an error. */
  restoreLease(input: OverrideRef): Promise<LeaseEnd>;
  /** Used to find leftover overrides. */
  readLease(input: { cluster: string; target: OverrideTargetName }): Promise<OverrideReading>;
}

export interface OverrideRef {
  cluster: string;
  lease: Override;
}
