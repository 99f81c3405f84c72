import { during } from '../../../lib/progress.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import type { ClusterOperator } from '../../operator/controllers/status.ts';
import { untilOperatorSettled } from '../../operator/install.ts';
import { seconds, withCondition } from '../../operator/rules/conditions.ts';
import type { ReportedCondition } from '../../operator/rules/types.ts';
import { changeDelays, DEFAULT_DELAYS, resetDelays } from '../../platform/delays.ts';
import { CLUSTER_OPERATORS } from '../../platform/objects/cluster.ts';
import type { Fault } from '../fault.ts';
import { platformState } from '../shared/platform-state.ts';
import { startRollout } from '../shared/rollout.ts';
import { installerStuck } from './installer.ts';

const AUTHENTICATION = `${CLUSTER_OPERATORS}/authentication`;
const SLOW = 'disk metrics exceeded';
/** After an etcd outage, the operator first waits for the leader lease of its predecessor. */
const OPERATOR_REACTS_MS = (DEFAULT_DELAYS.operatorLeaseSeconds + 60) * 1000;
const AN_HOUR_MS = 3600_000;

/** Operator conditions that occur while the masters themselves are healthy. */
export const operatorReports: readonly Fault[] = [
  platformState({
    name: 'operator-degraded',
    sentence: 'An operator is Degraded for a reason that is unrelated to the masters.',
    symptom: 'ClusterOperator authentication is Degraded and reports that its route does not respond.',
    heal: 'Clear the Degraded condition.',
    to: (lab) =>
      report(lab, {
        type: 'Degraded',
        status: 'True',
        reason: 'OAuthServerRouteEndpointAccessibleController_SyncError',
        message: `OAuthServerRouteEndpointAccessibleControllerDegraded: Get "https://oauth-openshift.apps.${lab.settings.domain}/healthz": EOF`,
      }),
    back: (lab) =>
      report(lab, { type: 'Degraded', status: 'False', reason: 'AsExpected', message: 'All is well' }),
  }),
  platformState({
    name: 'etcd-disk-slow',
    sentence: "Monitoring reports to the etcd operator that a write to a member's disk takes 3.5 seconds.",
    symptom: `ClusterOperator etcd is Degraded, with "FSyncControllerDegraded: etcd ${SLOW} known thresholds".`,
    heal: 'Make monitoring report normal disk latency.',
    async to(lab, _node, { progress, signal }) {
      // Skip the delay before the operator reports Degraded.
      changeDelays(lab.settings, { fsyncSeconds: 3.53792, degradedAfterSeconds: 0 });
      const isReported = async () =>
        (await etcdDegradedMessage(lab)).includes(SLOW) || 'the operator has not reported slow disks yet';
      const text = 'the etcd operator reports slow disks';
      await showWaiting(progress, text, isReported, { withinMs: OPERATOR_REACTS_MS, signal });
    },
    async back(lab, _node, { progress, signal }) {
      resetDelays(lab.settings, 'fsyncSeconds', 'degradedAfterSeconds');
      const isCleared = async () =>
        !(await etcdDegradedMessage(lab)).includes(SLOW) || 'the operator still reports slow disks';
      const text = 'the etcd operator no longer reports slow disks';
      await showWaiting(progress, text, isCleared, { withinMs: OPERATOR_REACTS_MS, signal });
    },
  }),
  platformState({
    name: 'etcd-rolling-out',
    sentence: 'The etcd operator is rolling out a new revision, one master at a time; this is not a failure.',
    symptom:
      'etcds/cluster reports NodeInstallerProgressing, and each etcd member restarts once; the rollout takes a few minutes.',
    heal: 'Wait until every master has the revision.',
    to: (lab, _node, { progress, signal }) =>
      during(progress, 'rollout in progress', () => startRollout(lab, 'lab', signal), { usually: '10 s' }),
    back: (lab, _node, { progress, signal }) => untilOperatorSettled(lab, progress, signal),
  }),
  installerStuck,
];

/** Backdates the condition by an hour. */
async function report({ api }: Lab, verdict: ReportedCondition): Promise<void> {
  const { status } = await api.get<ClusterOperator>(AUTHENTICATION);
  const since = seconds(new Date(Date.now() - AN_HOUR_MS));
  const conditions = withCondition(status?.conditions ?? [], verdict, since);
  await api.send('PATCH', `${AUTHENTICATION}/status`, { status: { conditions } });
}

async function etcdDegradedMessage({ api }: Lab): Promise<string> {
  const { status } = await api.get<ClusterOperator>(`${CLUSTER_OPERATORS}/etcd`);
  return status?.conditions?.find(({ type }) => type === 'Degraded')?.message ?? '';
}
