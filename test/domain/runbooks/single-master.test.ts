import assert from 'node:assert/strict';
import { test } from 'node:test';
import { summaryOf } from '../../../domain/pages/summaries.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import { achievedBy } from '../../../domain/runbooks/etcd-quorum-restore/plan/summary.ts';
import { kubeletAuthRecovery } from '../../../domain/runbooks/kubelet-auth-recovery/runbook.ts';
import { kubeletRestart } from '../../../domain/runbooks/kubelet-restart/runbook.ts';
import { digestOf } from '../../../lib/digest.ts';
import { decisionOn } from '../../support/decisions.ts';
import {
  decideQuorum,
  inspected,
  inspectedOnKubeadm,
  now,
  on,
  snapshotFile,
} from '../../support/etcd/quorum.ts';
import { apiUnreachable, healthyObservation } from '../../support/observations.ts';

const aboutPeers =
  /\bquorum\b|majority|(most|all|these) (members|masters)|other (master|member)|port 2380|--set-back/i;

for (const inspect of [inspected, inspectedOnKubeadm])
  for (const state of ['runs', 'stopped', 'lost', 'corrupt', 'off', 'unreached'] as const)
    test(`a restore mentions no peers of the only master: ${inspect.name}, ${state}`, () => {
      const inspection = inspect(state);
      const verdicts = [decideQuorum(inspection), decideQuorum(inspection, { intact: ['master-0'] })];
      if (inspection.masters[0]!.seen.known)
        on(inspection, 0).snapshots = [snapshotFile({ hosts: ['10.78.0.11'] })];
      verdicts.push(
        decideQuorum(inspection, { way: 'snapshot' }),
        decideQuorum(inspection, {}, { firstSeen: now }),
      );
      for (const verdict of verdicts) {
        const derived = verdict.kind === 'proceed' && [summaryOf(verdict.plan), achievedBy(verdict.plan)];
        assert.equal(aboutPeers.exec(JSON.stringify([verdict, derived]))?.[0], undefined, verdict.because);
      }
    });

test('the kubelet runbooks mention no peers of the only master while its API is down', () => {
  const observation = apiUnreachable(healthyObservation());
  observation.masters.length = 1;
  const input = { ...decisionOn(observation), closer: { nodes: [], notExamined: 0 } };
  for (const verdict of [
    decideRunbook(kubeletRestart, input, digestOf),
    decideRunbook(kubeletAuthRecovery, input, digestOf),
  ]) {
    assert.partialDeepStrictEqual(verdict, { reason: 'ApiUnreachable' });
    assert.doesNotMatch(JSON.stringify(verdict), /other master|load balancer|quorum/i);
  }
});
