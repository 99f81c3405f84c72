import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { withoutHostKey } from '../../../../activities/connections/node/known-hosts.ts';
import { clusterWith, fakeNode } from '../../support/fakes/node.ts';

const key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl';

test('withoutHostKey recognizes hashed host keys and host CAs, as ssh does', async (t) => {
  const files = fakeNode(t);
  files.write('known hosts', `worker-0 ${key}\n@cert-authority infra-* ${key}\n`);
  execFileSync('ssh-keygen', ['-H', '-f', `${files.root}/known hosts`], { stdio: 'ignore' });
  files.write('config', `Host master-0\n  UserKnownHostsFile "${files.root}/known hosts"\n`);
  const cluster = { ...clusterWith('master-0'), ssh: { user: 'core', config: `${files.root}/config` } };
  assert.deepEqual(await withoutHostKey(cluster, ['worker-0', 'worker-1', 'infra-0'], t.signal), [
    'worker-1',
  ]);
});
