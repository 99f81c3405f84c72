import assert from 'node:assert/strict';
import { test } from 'node:test';
import { observationFile } from '../../../client/must-gather/gathered-observation.ts';
import { healthyGathering, inDirectory, readGathered, standardFiles } from './support/archives.ts';
import { gatheredCluster } from './support/gathered-cluster.ts';

/** `test/fuzz/must-gather.test.ts` tries random damage. */

test('a saved observation whose findings could not be printed is skipped, and the other files are read', async (t) => {
  const gathered = healthyGathering();
  Reflect.deleteProperty(gathered.observation.masters[2]!.kubelet, 'known');
  const files = inDirectory(t, [[observationFile, JSON.stringify(gathered)], ...standardFiles()]);
  const { damage, observation } = await readGathered(files);
  assert.deepEqual([damage.length, observation.origin], [1, 'must-gather']);
});

test('malformed objects and JSON are reported without the error of the JavaScript engine', async (t) => {
  const { nodes, extra, files } = gatheredCluster();
  nodes[0]!['status'].addresses = 7;
  extra.set('monitoring/prometheus/rules.json', '{"data":');
  const { damage } = await readGathered(inDirectory(t, files()));
  assert.equal(damage.length, 2);
  assert.doesNotMatch(damage.join(), /not a function|Unexpected end/);
});
