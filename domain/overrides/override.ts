/**
 * A dangerous setting that is only overridden for a few minutes: a run sets it, and a watchdog restores exactly the
 * previous state.
 *
 * An earlier tool kept the old value in memory and wrote back the whole object. When it crashed in between, clusters
 * ran for weeks without a quorum guard; when it did not, it removed overrides that others had set in the meantime.
 */
export interface OverrideTarget {
  /** Path of the object in the API. */
  object: string;
  /** The field that contains the key, possibly alongside other keys. */
  parent: readonly string[];
  key: string;
  value: boolean | string;
  /** The effect of the override, without a final period. */
  meaning: string;
}

/** The only settings that an override can write. Callers choose one by name. */
export const activeTargets = {
  /** Lets the etcd operator roll out a revision with fewer than three healthy members. Blocks upgrades while set. */
  'etcd-unsafe-override': {
    object: '/apis/operator.openshift.io/v1/etcds/cluster',
    parent: ['spec', 'unsupportedConfigOverrides'],
    key: 'useUnsupportedUnsafeNonHANonProductionUnstableEtcd',
    value: true,
    meaning: "the etcd operator's quorum guard is disabled, and upgrades are blocked",
  },
} as const satisfies Record<string, OverrideTarget>;

/** No new overrides are created for these. One from an earlier release is still shown, watched and reverted. */
const retiredTargets = {
  'lab-lease-proof': {
    object: '/api/v1/namespaces/control-plane-recovery/configmaps/lab-lease-proof',
    parent: ['data'],
    key: 'lease',
    value: 'held',
    meaning: 'it is harmless and only tests that temporary overrides work',
  },
} as const satisfies Record<string, OverrideTarget>;

export const overrideTargets = { ...activeTargets, ...retiredTargets };

export type ActiveTargetName = keyof typeof activeTargets;

export type OverrideTargetName = keyof typeof overrideTargets;

export interface Override {
  target: OverrideTargetName;
  /** The ID of the watchdog's first run, which is unique to this override. */
  id: string;
  /** The override ends no later than this run. */
  owner: { workflow: string; run: string };
  /** The latest time at which the override ends, ISO 8601. */
  deadline: string;
}

/**
 * The limit is about as long as a user would watch the run, so that the quorum guard is not still disabled when the
 * next failure occurs.
 */
export const maxOverrideMs = 60 * 60_000;

/** One override per cluster at a time: Temporal does not start a second workflow with the same ID. */
export function watchdogId(cluster: string): string {
  return `override-lease/${cluster}`;
}

/**
 * Memo key set by a watchdog that has started reverting. Temporal returns it with the workflow status, so one request
 * shows whether an override is still watched.
 */
export const overrideEndingMemo = 'leaseEnds';

export function isOverrideTarget(name: unknown): name is OverrideTargetName {
  return typeof name === 'string' && Object.hasOwn(overrideTargets, name);
}

export function isRetiredTarget(name: OverrideTargetName): boolean {
  return Object.hasOwn(retiredTargets, name);
}
