import type { EtcdOperator } from './operator.ts';

/** Progress of the operator's rollout of its latest revision. */
export type Rollout =
  | { state: 'settled'; revision: number }
  | {
      state: 'moving';
      /** Changes if and only if the rollout makes progress. */
      position: string;
      /** Nodes that are not at the latest revision yet. */
      behind: string[];
      /** The node being updated; undefined if there is none or more than one. */
      at?: string;
      since: string;
    };

/**
 * Uses the per-node revisions because the NodeInstallerProgressing condition lags. A master without an entry has no
 * revision yet.
 */
export function rolloutOf(operator: EtcdOperator, masters: string[]): Rollout {
  const { latestAvailableRevision: latest, nodeStatuses, conditions } = operator;
  const nodes = masters.map((name) => {
    const found = nodeStatuses.find(({ nodeName }) => nodeName === name);
    return found ?? { nodeName: name, currentRevision: 0, targetRevision: 0, lastFailedRevision: 0 };
  });
  const behind = nodes.filter(({ currentRevision }) => currentRevision !== latest);
  const working = nodes.filter(({ targetRevision }) => targetRevision !== 0);
  if (behind.length === 0 && working.length === 0) return { state: 'settled', revision: latest };
  const [only, ...more] = working;
  const since = conditions.find(({ type }) => type === 'NodeInstallerProgressing')?.since ?? '';
  return {
    state: 'moving',
    position: [latest, ...nodes.map((one) => `${one.currentRevision}>${one.targetRevision}`)].join(' '),
    behind: behind.map(({ nodeName }) => nodeName),
    ...(only && more.length === 0 ? { at: only.nodeName } : {}),
    since,
  };
}

/**
 * Whether the rollout is waiting only for this node. The installer updates one node at a time, so a pod that cannot
 * become ready blocks the whole rollout until its member is repaired.
 */
export function isBlockedBy(rollOut: Rollout, node: string): boolean {
  if (rollOut.state === 'settled') return false;
  const waiting = rollOut.at ?? (rollOut.behind.length === 1 ? rollOut.behind[0] : undefined);
  return waiting === node && rollOut.behind.includes(node);
}
