/** Operations that the quorum guard can block. */
export type Guarded = 'endpoints' | 'pod' | 'certificates' | 'revision';

export type ProfileName = '4.16' | 'main';

/** How a generation of cluster-etcd-operator behaves. */
export interface Profile {
  name: ProfileName;
  /** The release on which the profile was measured, as reported in `ClusterOperator/etcd` and `ClusterVersion`. */
  version: string;
  guarded: readonly Guarded[];
  /** First requires three healthy members (`found 2 healthy member(s) …`). */
  countsHealthyFirst: boolean;
  /** The certificate signer and the removal controller wait until all nodes have the same revision. */
  waitsForStableRevision: boolean;
  /** Uses node names as keys of `etcd-endpoints` while the members cannot be listed. */
  endpointsFallBack: boolean;
  /** Selects the messages of the init container that checks the address. */
  ensureEnv: 'binary' | 'shell';
  /** etcd fails at startup if it has neither data nor `revision.json`. */
  needsClusterId: boolean;
  /** Format of the member ID in the event MemberRemove. */
  eventIds: 'hex' | 'decimal';
  /** Sometimes writes fields of `nodeStatuses` that are zero. */
  zeroFields: boolean;
  /** Minimum delay from a trigger to the write, in milliseconds. */
  lag: Record<'endpoints' | 'pod' | 'secrets' | 'allCerts' | 'revision', number>;
}

/**
 * `4.16`, measured: the quorum guard blocks endpoints, pod and certificates; the revision controller reports nothing;
 * certificates appear 4-6 s after the override; IDs in events are decimal. From its source code only: members are
 * removed without waiting for a stable revision.
 *
 * `main`, measured before 4.23: the guard blocks only new revisions. After an address change, etcd-pod changes after
 * 4 s, the three secrets after 8-13 s, and etcd-all-certs after 22 s. The certificate signer and member removal wait
 * for a stable revision. According to their source code, 4.18-4.22 behave the same; 4.17 differs from both and has no
 * profile.
 *
 * In both, a new revision takes 8-11 s after the override. The lags are the shortest measured on a throttled machine,
 * so that nothing can rely on their order.
 */
export const PROFILES: Record<ProfileName, Profile> = {
  '4.16': {
    name: '4.16',
    version: '4.16.0',
    guarded: ['endpoints', 'pod', 'certificates'],
    countsHealthyFirst: false,
    waitsForStableRevision: false,
    endpointsFallBack: false,
    ensureEnv: 'shell',
    needsClusterId: false,
    eventIds: 'decimal',
    zeroFields: false,
    lag: { endpoints: 1000, pod: 3000, secrets: 4000, allCerts: 1000, revision: 2000 },
  },
  main: {
    name: 'main',
    version: '4.23.0',
    guarded: ['revision'],
    countsHealthyFirst: true,
    waitsForStableRevision: true,
    endpointsFallBack: true,
    ensureEnv: 'binary',
    needsClusterId: true,
    eventIds: 'hex',
    zeroFields: true,
    lag: { endpoints: 2000, pod: 4000, secrets: 8000, allCerts: 9000, revision: 6000 },
  },
};
