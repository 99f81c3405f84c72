import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { KubeletEvidence, Observation } from '../../../../domain/cluster/observation.ts';
import { unknown } from '../../../../domain/cluster/reading.ts';
import type { Verdict } from '../../../../domain/run/verdict.ts';
import type { CleanupDecision } from '../../../../domain/runbooks/cleanup/decide.ts';
import type { CleanupPlan } from '../../../../domain/runbooks/cleanup/parameters.ts';
import { cleanupRefusals } from '../../../../domain/runbooks/cleanup/refusals.ts';
import { digestOf } from '../../../../lib/digest.ts';
import { cleanupPlanIn, cleanupRunId, cleanupVerdict } from '../../../support/cleanups.ts';
import { setOverrideReading } from '../../../support/leftovers.ts';
import {
  apiUnreachable,
  healthyObservation,
  incidentOn,
  kubeletOf,
  leftoverRun,
  masterOf,
  observedAt,
  secondsAfter,
  server,
  unreachableBySsh,
} from '../../../support/observations.ts';
import { assertRollbackMatchesPlan } from '../../../support/procedures.ts';
import { ownRefusals } from '../../../support/refusals.ts';

const backup = '/var/lib/kubelet-recovery/0b1c2d3e4f50';

/** Applies one more change to a healthy master-1 on which a run was terminated after the CSRs were approved. */
type Change = (observation: Observation, kubelet: KubeletEvidence, decision: CleanupDecision) => unknown;

function verdictFor(change: Change = () => {}, observation = healthyObservation()): Verdict {
  const kubelet = kubeletOf(observation, 'master-1');
  kubelet.traces.runs = [leftoverRun({ holdsBootstrap: true, restarts: 1 })];
  kubelet.bootstrap.tokenExpiresAt = secondsAfter(observedAt, 1_800);
  return cleanupVerdict(observation, (_, decision) => change(observation, kubelet, decision));
}

function planned(change?: Change): CleanupPlan {
  return cleanupPlanIn(verdictFor(change));
}

const expired: Change = (_, kubelet) => (kubelet.bootstrap.tokenExpiresAt = secondsAfter(observedAt, -60));

const durable: Change = (_, kubelet) => {
  delete kubelet.bootstrap.tokenExpiresAt;
  kubelet.traces.runs = [leftoverRun()];
};

describe('the cleanup plan', () => {
  it('replaces the credential, marks the run as finished, then verifies the node; only verification cannot be skipped', () => {
    const plan = planned();
    const { steps, target } = plan;
    assert.equal(target, 'master-1');
    assertRollbackMatchesPlan(plan);
    assert.deepEqual(
      steps.map(({ id, risk, skipMeans }) => [id, risk, skipMeans !== undefined]),
      [
        ['bootstrap', 'reversible', true],
        ['conclude-0b1c2d3e4f50', 'reversible', true],
        ['verify', 'reversible', false],
      ],
    );
    assert.ok(steps.slice(0, -1).every(({ script }) => script !== undefined));
  });

  it('binds the credential to the run that installed it, and to the kubelet’s server and CA', () => {
    const { bootstrap } = planned().pins;
    assert.deepEqual(bootstrap, {
      runId: '0b1c2d3e4f50',
      aborted: false,
      server,
      caSha256: 'ca'.repeat(32),
    });
  });

  it('names the backup that is kept', () => {
    assert.match(planned().residualRisk.join(), new RegExp(`The backup ${backup} stays`));
  });

  it('leaves a non-expiring bootstrap kubeconfig unchanged', () => {
    const { steps, pins: params } = planned(durable);
    assert.deepEqual(
      steps.map(({ id }) => id),
      ['conclude-0b1c2d3e4f50', 'verify'],
    );
    assert.equal(params.bootstrap, undefined);
  });

  it('completes an interrupted rollback', () => {
    const [first] = planned((_, kubelet) => {
      kubelet.traces.runs = [leftoverRun({ holdsBootstrap: true, aborted: true })];
    }).steps;
    assert.equal(first?.script?.name, 'restore-kubelet.sh');
  });

  it('marks the removal of a partially written file as irreversible', () => {
    const half = `/etc/kubernetes/kubeconfig.cpr-0b1c2d3e4f50`;
    const { steps } = planned((observation, kubelet, decision) => {
      durable(observation, kubelet, decision);
      kubelet.traces.runs = [leftoverRun({ hasDirectory: false, halfWritten: [half] })];
    });
    assert.deepEqual([steps[0]?.risk, steps[0]?.undo], ['irreversible', undefined]);
    assert.deepEqual(steps[0]?.changes, [{ what: half, from: 'partially written', to: 'removed' }]);
  });

  it('removes a temporary token from an otherwise clean backup', () => {
    const { steps } = planned((observation, kubelet, decision) => {
      durable(observation, kubelet, decision);
      kubelet.traces.runs = [leftoverRun({ concluded: 'healed' })];
      kubelet.temporaryCredentials = [`${backup}/bootstrap-kubeconfig`];
    });
    assert.equal(steps[0]?.id, 'conclude-0b1c2d3e4f50');
  });

  it('is the same for two observations minutes apart', () => {
    assert.equal(digestOf(planned(expired)), digestOf(planned()));
  });
});

const clean: Change = (observation, kubelet, decision) => {
  durable(observation, kubelet, decision);
  kubelet.traces.runs = [leftoverRun({ concluded: 'healed' })];
};

const refused: [string, string, Change][] = [
  ['there are no leftovers', 'NothingLeft', clean],
  ['the credential was not installed by a run', 'NothingLeft', (_, kubelet) => (kubelet.traces.runs = [])],
  ['the named node has no leftovers', 'NothingLeft', named('master-0')],
  ['the named node is not in the inventory', 'UnknownNode', named('worker-0')],
  [
    'the run is still open',
    'RunStillOpen',
    (observation, kubelet, decision) => {
      named('master-1')(observation, kubelet, decision);
      decision.open = [cleanupRunId, '0b1c2d3e4f50'];
    },
  ],
  [
    'two nodes have leftovers and none is named',
    'SeveralNodesWithLeftovers',
    (observation) => kubeletOf(observation, 'master-2').traces.runs.push(leftoverRun()),
  ],
  ['the kubelet is stopped', 'RecoveryNeededFirst', (_, kubelet) => (kubelet.unit.activeState = 'failed')],
  [
    'the certificate is missing from the disk',
    'RecoveryNeededFirst',
    (_, kubelet) => (kubelet.clientCertificate = { state: 'missing' }),
  ],
  [
    'the Node could not be read',
    'EvidenceIncomplete',
    (observation) => (masterOf(observation, 'master-1').node = unknown('Forbidden', '')),
  ],
  [
    'nothing was found, but one master could not be inspected',
    'EvidenceIncomplete',
    (observation, kubelet, decision) => {
      clean(observation, kubelet, decision);
      unreachableBySsh(observation, 'master-2');
    },
  ],
  [
    'the named node could not be inspected',
    'EvidenceIncomplete',
    (observation, kubelet, decision) => {
      named('master-1')(observation, kubelet, decision);
      unreachableBySsh(observation, 'master-1');
    },
  ],
  ['the API is unreachable', 'ApiUnreachable', (observation) => apiUnreachable(observation)],
  [
    'the observation is stale',
    'EvidenceIncomplete',
    (_, __, decision) => (decision.now = secondsAfter(observedAt, 660)),
  ],
  [
    'the non-expiring token is unavailable',
    'BootstrapSecretMissing',
    (observation) => (observation.bootstrapSecret = unknown('Forbidden', '', 'ApiForbidden')),
  ],
  [
    'the kubelets use different servers',
    'EndpointMismatch',
    (observation) => {
      const { kubeconfig } = kubeletOf(observation, 'master-2');
      if (kubeconfig.state === 'present') kubeconfig.server = 'https://old:6443';
    },
  ],
  ['the worker reports no script hashes', 'EvidenceIncomplete', (_, __, decision) => (decision.scripts = {})],
  [
    'only an override remains, and it was modified afterwards',
    'LeaseForeign',
    (observation, kubelet, decision) => {
      clean(observation, kubelet, decision);
      setOverrideReading(observation, { state: 'foreign', evidence: ['it is false'], noted: true });
    },
  ],
];

describe('a cleanup is refused', () => {
  for (const [when, reason, change] of refused) {
    it(`as ${reason} when ${when}`, () => {
      const verdict = verdictFor(change);
      assert.ok(verdict.kind === 'refuse', verdict.kind);
      assert.equal(verdict.reason, reason, verdict.because);
    });
  }

  it('as RecoveryNeededFirst during the incident, naming the runbook to use', () => {
    const verdict = verdictFor(() => {}, incidentOn('master-1'));
    assert.ok(verdict.kind === 'refuse');
    assert.equal(verdict.reason, 'RecoveryNeededFirst');
    assert.match(verdict.because, /needs KubeletAuthRecovery/);
  });
});

it('every refusal specific to Cleanup is covered by a case above', () => {
  const reached = refused.map(([, reason]) => reason);
  assert.deepEqual(
    ownRefusals(cleanupRefusals).filter((reason) => !reached.includes(reason)),
    [],
  );
});

it('a cleanup waits while a node script holds the node’s lock', () => {
  const verdict = verdictFor((_, kubelet, decision) => {
    kubelet.traces.lockHeld = true;
    decision.open = [];
  });
  assert.deepEqual([verdict.kind, verdict.kind === 'wait' && verdict.reason], ['wait', 'NodeLocked']);
});

function named(node: string): Change {
  return (_, __, decision) => (decision.request = { ...decision.request, node });
}
