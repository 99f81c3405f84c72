import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import { pinStepScripts } from '../../../domain/run/step.ts';
import { runbookNamed } from '../../../domain/runbooks/index.ts';
import { kubeletAuthRecovery } from '../../../domain/runbooks/kubelet-auth-recovery/runbook.ts';
import { digestOf } from '../../../lib/digest.ts';
import { decisionOn } from '../../support/decisions.ts';
import { incidentOn } from '../../support/observations.ts';

const activities = join(import.meta.dirname, '../../../activities');

/** The activities that run after the approval. The simulator runs no scripts, so it cannot show that one is missing. */
const sources = {
  KubeletAuthRecovery: '{kubelet-auth-recovery,cluster/kubelet}/*.ts',
  KubeletRestart: 'kubelet-restart/restart.ts',
  NodeCertificates: 'node-certificates/*.ts',
  ControlPlaneCertificates: 'control-plane-certificates/*.ts',
  StaticPodRevision: 'static-pod-revision/*.ts',
};

for (const [name, pattern] of Object.entries(sources))
  test(`the steps of ${name} declare every script that its activities name`, () => {
    const named = globSync(pattern, { cwd: activities }).flatMap(
      (file) => readFileSync(join(activities, file), 'utf8').match(/(?<=')[a-z-]+\.sh(?=')/g) ?? [],
    );
    const pinned = pinStepScripts(scriptHashes(), runbookNamed(name)!.steps);
    assert.notDeepEqual(named, []);
    assert.deepEqual(
      named.filter((script) => !(script in pinned)),
      [],
    );
  });

test('the approval of a kubelet plan covers no script that changes etcd', () => {
  const decision = { ...decisionOn(incidentOn('master-1')), scripts: scriptHashes() };
  const verdict = decideRunbook(kubeletAuthRecovery, decision, digestOf);
  assert.equal(verdict.kind, 'proceed');
  assert.deepEqual(
    Object.keys(verdict.plan.pins.scripts).filter((script) => script.includes('etcd')),
    ['observe-etcd.sh'],
  );
});
