import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '../../../activities/common/failure.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { simulatedKubeletActions } from '../../../activities/simulator/kubelet/actions.ts';
import { healthyCluster } from '../../../activities/simulator/state.ts';

test('an upgraded worker runs the archived versions of approved scripts, and no others', async () => {
  const cluster = healthyCluster('simulated-a', { 'back-up-kubelet.sh': 'of the next release' });
  const { backUpKubelet } = simulatedKubeletActions(cluster, () => new Date());
  const run = { cluster: cluster.name, node: 'master-1', runId: 'a1b2c3d4e5f6' };
  const unknown = { ...scriptHashes(), 'restart-kubelet.sh': '00'.repeat(32) };
  await assert.rejects(backUpKubelet({ ...run, scripts: unknown }), (error) =>
    isFailure(error, 'PreconditionFailed'),
  );
  assert.equal((await backUpKubelet({ ...run, scripts: scriptHashes() })).changed, true);
});
