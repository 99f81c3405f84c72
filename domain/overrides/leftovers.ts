import type { OverridableSetting } from '../cluster/observation.ts';
import type { Override, OverrideTargetName } from './override.ts';

/** An override that is still set, with no run or watchdog left to revert it. */
export interface LeftoverOverride {
  lease: Override;
  /** What reverting does to the key and its parent field. */
  back: string;
}

interface ObservedSetting {
  target: OverrideTargetName;
  facts: string[];
  source: string;
}

export interface LeftoverOverrides {
  /** Unchanged since the override was set, so they can be reverted. */
  held: (LeftoverOverride & { source: string })[];
  /** Annotated as overridden but modified afterwards, so they need manual review. */
  changed: ObservedSetting[];
  /** Settings that could not be read. */
  unread: ObservedSetting[];
}

/** `watched`: a watchdog is running and will revert everything. */
export function findLeftoverOverrides(
  settings: readonly OverridableSetting[],
  watched: boolean,
): LeftoverOverrides {
  const left: LeftoverOverrides = { held: [], changed: [], unread: [] };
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

export function describeOverride({ target, owner, deadline }: Override): string {
  return `${target}: overridden by ${owner.workflow} (run ${owner.run}) until ${deadline}`;
}
