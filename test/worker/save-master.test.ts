import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { sshArguments } from '../../activities/connections/node/ssh-transport.ts';
import { loadInventory, realClusters } from '../../worker/config/inventory.ts';
import { saveMaster } from '../../worker/config/save-master.ts';

const entry = { sshHost: 'b', address: '10.0.0.9', hostKey: 'ssh-ed25519 AAAA' };
const inventory = (masters: string) =>
  `# Ours.\nclusters:\n  prod:\n    api: {kubeconfig: k}\n    masters:${masters}\n`;
const flow = ' {a: {address: 10.0.0.1}, b: {address: 10.0.0.2}}';

for (const [style, masters] of Object.entries({
  flow,
  block: '\n      a:\n        address: 10.0.0.1\n      b:\n        address: 10.0.0.2',
}))
  for (const name of ['b', 'c'])
    test(`${name} replaces b in a ${style} map, and ssh then accepts only its key`, async () => {
      using directory = mkdtempDisposableSync(join(tmpdir(), 'cpr-'));
      const file = join(directory.path, 'clusters.yaml');
      writeFileSync(file, inventory(masters));
      for (let attempt = 0; attempt < 2; attempt++)
        await saveMaster(file, { cluster: 'prod', old: 'b', name, entry });
      const cluster = realClusters(await loadInventory(file))['prod']!;
      assert.deepEqual(cluster.masters, { a: { address: '10.0.0.1' }, [name]: entry });
      assert.match(readFileSync(file, 'utf8'), /^# Ours/);
      const argv = sshArguments(cluster, { name, ...entry }, 'none', { command: 'true' }).join(' ');
      assert.match(argv, /StrictHostKeyChecking=yes .*GlobalKnownHostsFile=.dev.null .*-- b true$/);
      assert.equal(readFileSync(/UserKnownHostsFile="(.*)"/.exec(argv)![1]!, 'utf8'), '* ssh-ed25519 AAAA\n');
    });

test('masters that another cluster shares are left unchanged', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'cpr-'));
  const file = join(directory.path, 'clusters.yaml');
  const text = `${inventory(` &shared${flow}`)}  test: {api: {kubeconfig: t}, masters: *shared}\n`;
  writeFileSync(file, text);
  await assert.rejects(saveMaster(file, { cluster: 'prod', old: 'b', name: 'c', entry }), /other settings/);
  assert.equal(readFileSync(file, 'utf8'), text);
});
