import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { CHART } from '../../scripts/chart/helm.ts';

describe(
  "The worker's init container",
  { skip: process.platform !== 'linux' && 'needs GNU coreutils' },
  () => {
    let root: string;
    beforeEach(() => {
      root = mkdtempSync(join(tmpdir(), 'cpr-state-'));
      for (const directory of ['mounted', 'volume']) mkdirSync(at(directory));
    });
    afterEach(() => rmSync(root, { recursive: true }));
    const at = (path: string) => join(root, path);
    const write = (path: string, text: string) => writeFileSync(at(path), text);
    const read = (path: string) => readFileSync(at(path), 'utf8');
    const start = () =>
      execFileSync('bash', [join(CHART, 'files/prepare-state.sh'), at('mounted'), at('volume')]);

    it('keeps a renewed token until the Secret has another one', () => {
      write('mounted/a.kubeconfig', 'first');
      start();
      assert.equal(statSync(at('volume/a.kubeconfig')).mode & 0o777, 0o600);
      write('volume/a.kubeconfig', 'renewed');
      start();
      assert.equal(read('volume/a.kubeconfig'), 'renewed');
      assert.equal(read('mounted/a.kubeconfig'), 'first');
      write('mounted/a.kubeconfig', 'second');
      start();
      assert.equal(read('volume/a.kubeconfig'), 'second');
    });

    it('loses nothing on a volume that was set up manually', () => {
      for (const name of ['a.kubeconfig', 'known_hosts']) {
        write(`mounted/${name}`, 'mounted');
        write(`volume/${name}`, 'own');
      }
      start();
      start();
      assert.equal(read('volume/a.kubeconfig'), 'own');
      assert.equal(read('volume/known_hosts'), 'mounted');
      assert.equal(read('volume/known_hosts.replaced'), 'own');
    });

    it('lets a revocation take effect without a restart', () => {
      write('mounted/allowed_signers', 'anna, bob');
      start();
      write('mounted/allowed_signers', 'anna');
      assert.equal(read('volume/allowed_signers'), 'anna');
    });

    it('removes the credentials of a removed cluster, and nothing else', () => {
      const credentials = ['mounted/a.kubeconfig', 'mounted/-id'];
      for (const file of [...credentials, 'volume/own.kubeconfig', 'volume/practice.db']) write(file, 'text');
      start();
      for (const file of credentials) rmSync(at(file));
      start();
      assert.deepEqual(readdirSync(at('volume')), ['.copied', 'own.kubeconfig', 'practice.db']);
    });
  },
);
