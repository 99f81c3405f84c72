import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MockActivityEnvironment } from '@temporalio/testing';
import { createRepairActivities } from '../../../activities/scripted/repair-activities.ts';
import { fakeApi } from '../support/fakes/api.ts';
import { clusterWith } from '../support/fakes/node.ts';
import { healthyMasters, openshift } from '../support/fakes/openshift.ts';

test('the verification of a repair reads the Leases that show whether the controllers have a leader', async (t) => {
  const paths: string[] = [];
  const api = await fakeApi(
    t,
    openshift(({ path }) => void paths.push(path)),
  );
  const { verifyRepair } = createRepairActivities({
    inventory: () => clusterWith('master-0', api.kubeconfig),
    transportOf: () => healthyMasters().transport,
  });
  const action = { step: 'control-plane', node: 'master-0', title: '', timeoutSeconds: 0 };
  const input = { cluster: 'fake', runbook: 'ConfigurationRollback', runId: 'r1', action, soakMs: 0 };
  await assert.rejects(new MockActivityEnvironment().run(verifyRepair, input), /no host state/);
  for (const component of ['kube-scheduler', 'kube-controller-manager'])
    assert.ok(
      paths.some((path) => path.endsWith(`/leases/${component}`)),
      `The Lease of ${component} is not among ${paths.join(', ')}`,
    );
});
