import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { type LabState, nodesOf } from '../../../lab/handle.ts';
import { kubeadmFiles } from '../../../lab/kubeadm/files.ts';
import { makeSshFiles } from '../../../lab/node/ssh.ts';
import { labSettings } from '../../../lab/settings.ts';

const home = mkdtempSync(join(tmpdir(), 'cpr-kubeadm-files-'));
const settings = labSettings({ XDG_CACHE_HOME: home });
before(() => makeSshFiles(settings));
after(() => rmSync(home, { recursive: true }));

test('a single kubeadm master has no load balancer, and a lab that recorded no size has three masters', () => {
  assert.deepEqual(nodesOf({ platform: 'kubeadm', masters: 1 } as LabState), ['master-0']);
  assert.deepEqual(nodesOf({ platform: 'main', masters: 1 } as LabState), ['master-0', 'infra']);
  assert.deepEqual(nodesOf({} as LabState), ['master-0', 'master-1', 'master-2', 'infra']);
});

test('kubeadm creates every certificate, kubeconfig and manifest itself', () => {
  const paths = kubeadmFiles(settings, 'master-0').map(({ path }) => path);
  assert.deepEqual(
    paths.filter((path) => /^(etc\/kubernetes|var\/lib)\//.test(path)),
    ['etc/kubernetes/audit-policy.yaml'],
  );
});

test("root's shell on a master has no etcdctl", () => {
  const shell = kubeadmFiles(settings, 'master-0').find(({ path }) => path === 'root/.bashrc');
  assert.ok(shell && 'content' in shell);
  assert.doesNotMatch(String(shell.content), /PATH|ETCDCTL/);
});
