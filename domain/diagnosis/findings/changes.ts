import { components } from '../../cluster/host/programs.ts';
import { conditionsMentioning } from '../../cluster/kubelet/classification/consequences.ts';
import type { PlatformView, StaticPodOperator } from '../../cluster/platform-view.ts';
import { existing, factOf, valueOf } from '../../cluster/reading.ts';
import { listOf } from '../../text.ts';
import {
  type DiagnosisContext,
  type FindingDefinition,
  isUpdateStuck,
  isUpdating,
  isWithinMinutes,
  type ObservedMaster,
  type Occurrence,
  onEachMaster,
  updaterTimeoutMinutes,
} from '../definition.ts';
import { operatorNames } from '../overview/impact.ts';
import { failedContainerOf, hasOwnCrash } from '../programs.ts';

/** Changes that OpenShift is currently making. These are `info` findings that explain their own side effects. */
export const changeFindings = {
  UpdateUnderWay: {
    headline: 'OpenShift is being updated',
    find: (context) => {
      const { version } = context.observation.platform;
      const seen = existing(version);
      if (!seen || !version || !isUpdating(context) || isUpdateStuck(context)) return undefined;
      return {
        severity: 'info',
        headline: `OpenShift is updating to ${seen.version}`,
        sentence: `OpenShift has been updating to ${seen.version} since ${seen.since}: the update restarts operators, then nodes one at a time`,
        evidence: [factOf(version, 'ClusterVersion', () => `${seen.version} ${seen.state}`)],
      };
    },
  },

  /** An update restarts one master at a time, so it cannot explain two being down. */
  MasterUpdating: {
    headline: 'NODE is restarting for an update',
    breaks: 'machine',
    find: (context) => (context.masters.filter(isDown).length > 1 ? [] : onEachMaster(restarting)(context)),
  },

  /** Separate from RevisionRollOut, because an API server restart does not explain an etcd outage. */
  EtcdRollOut: {
    headline: 'a new etcd revision is rolling out on NODE',
    breaks: 'etcd member',
    find: rollOut(({ kind }) => kind === 'etcd'),
  },

  RevisionRollOut: {
    headline: 'a new static pod revision is rolling out on NODE',
    breaks: 'API server',
    find: rollOut(({ kind }) => kind !== 'etcd'),
  },
} satisfies Record<string, FindingDefinition>;

function rollOut(matches: (operator: StaticPodOperator) => boolean): FindingDefinition['find'] {
  return onEachMaster(({ master, kubelet }, { observation: { platform, at } }) => {
    const { name } = master;
    if (components.some((component) => hasOwnCrash(failedContainerOf(master, component)))) return undefined;
    // Without a working kubelet, the rollout on this node is stalled.
    if (['lost', 'stopped'].includes(kubelet.standing) || kubelet.fault) return undefined;
    const working = (existing(platform.operators) ?? []).filter(
      (operator) => matches(operator) && isInstallingOn(operator, name),
    );
    // Operators report a pod that is not up yet, but a few minutes of startup are normal.
    const isStuck = conditionsMentioning(name, platform.operators).some(
      ({ since }) => !isWithinMinutes(since, at, 5),
    );
    if (working.length === 0 || isStuck || working.some((one) => isRolloutOverdue(one, platform, at)))
      return undefined;
    const what = listOf(
      working.map(({ kind, latestAvailableRevision }) => `${operatorNames[kind]} ${latestAvailableRevision}`),
    );
    return {
      severity: 'info',
      sentence: `a new revision (${what}) is rolling out on ${name} and restarts these pods once`,
      evidence: [{ fact: `target revision of ${name}: ${what}`, source: platform.operators.source }],
    };
  });
}

/** A dead operator reports no errors, so the rollout also needs a time limit. */
function isRolloutOverdue(
  { kind }: StaticPodOperator,
  { clusterOperators }: PlatformView,
  at: string,
): boolean {
  const operator = existing(clusterOperators)?.find(({ name }) => name === operatorNames[kind]);
  return operator?.since !== undefined && !isWithinMinutes(operator.since, at, updaterTimeoutMinutes);
}

function isDown({ master }: ObservedMaster): boolean {
  const node = valueOf(master.node);
  return node !== undefined && (node.ready !== 'True' || !master.kubelet.known);
}

/** How long a reboot may take (`away`), and then how long the control plane pods may take to start (`back`). */
const minutes = { away: 15, back: 5 };

/** A pool also reports Updating while a node is not Ready, so the update must predate the node's outage. */
function restarting(observed: ObservedMaster, { observation }: DiagnosisContext): Occurrence | undefined {
  const { platform, at, origin } = observation;
  const pool = existing(platform.pools)?.find(({ name, updating }) => name === 'master' && updating);
  const node = valueOf(observed.master.node);
  if (!pool || !platform.pools || !node || origin === 'must-gather') return undefined;
  const state = isDown(observed) ? 'away' : 'back';
  // A Node stays Ready for up to a minute after it goes down.
  const since = state === 'away' && node.ready === 'True' ? node.leaseRenewedAt : node.readySince;
  if (!(Date.parse(pool.since) < Date.parse(since ?? '')) || !isWithinMinutes(since, at, minutes[state]))
    return undefined;
  return {
    severity: 'info',
    sentence: `${observed.master.name} has been ${{ away: 'down', back: 'back up' }[state]} since ${since}: each master reboots to apply a new machine config`,
    evidence: [
      { fact: `MachineConfigPool master updating since ${pool.since}`, source: platform.pools.source },
    ],
  };
}

/** A failed revision is retried indefinitely, so it does not count as a rollout in progress. */
function isInstallingOn({ nodeStatuses }: StaticPodOperator, node: string): boolean {
  return nodeStatuses.some(
    ({ nodeName, targetRevision, lastFailedRevision }) =>
      nodeName === node && targetRevision !== 0 && targetRevision !== lastFailedRevision,
  );
}
