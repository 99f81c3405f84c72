import assert from 'node:assert/strict';
import { describe, it, test } from 'node:test';
import { chooseNode, requireApplicableFault } from '../../../client/commands/lab/faults.ts';
import { chooseSource } from '../../../client/commands/lab/kubernetes-source.ts';
import { requireNode } from '../../../client/commands/lab/lab-work.ts';
import { renderLabStatus } from '../../../client/commands/lab/render.ts';
import { faultNamed } from '../../../lab/faults/index.ts';
import { fakeConsole } from '../support/console.ts';

describe('the source of the Kubernetes binaries', () => {
  it('is prompted for in a terminal, and defaults to download', async () => {
    for (const [answer, source] of Object.entries({
      '': 'download',
      D: 'download',
      b: 'build',
      build: 'build',
    })) {
      const { io, err } = fakeConsole({ answers: [answer] });
      assert.equal(await chooseSource(io, {})(), source, answer);
      assert.match(err(), /Download \(350 MB, ~1 min\) or build \(~5 min\)\?/);
    }
  });

  it('is not prompted for if an option sets it', async () => {
    const { io, err } = fakeConsole({ answers: [] });
    assert.equal(await chooseSource(io, { download: true })(), 'download');
    assert.equal(await chooseSource(io, { build: true })(), 'build');
    assert.equal(err(), '');
  });

  it('is conda-forge if available, unless an option selects another source', async () => {
    const { io, err } = fakeConsole({ answers: [] });
    assert.equal(await chooseSource(io, {})('conda'), 'conda');
    assert.equal(await chooseSource(io, { yes: true })('conda'), 'conda');
    assert.equal(await chooseSource(io, { yes: true })(), 'build');
    assert.equal(await chooseSource(io, { build: true })('conda'), 'build');
    assert.equal(err(), '');
  });

  it('defaults to build without a terminal', async () => {
    assert.equal(await chooseSource(fakeConsole().io, {})(), 'build');
  });

  it('is not selected by an invalid or missing answer', async () => {
    for (const answers of [['maybe'], []])
      await assert.rejects(async () => chooseSource(fakeConsole({ answers }).io, {})(), {
        code: 'Cancelled',
      });
  });
});

test('the node to break is an argument or an option, and conflicting names are rejected', () => {
  assert.equal(chooseNode(undefined, undefined), 'master-1');
  assert.equal(chooseNode('master-2', undefined), 'master-2');
  assert.equal(chooseNode(undefined, 'master-2'), 'master-2');
  assert.equal(chooseNode('master-2', 'master-2'), 'master-2');
  assert.throws(() => chooseNode('master-1', 'master-2'), { code: 'BadUsage' });
});

test('a worker node accepts kubelet faults, but not control plane faults', () => {
  const lab = { masters: ['master-0', 'master-1', 'master-2'], workers: ['worker-0'] };
  requireApplicableFault(lab, 'worker-0', faultNamed('kubelet-hung'));
  requireApplicableFault(lab, 'master-1', faultNamed('etcd-data-lost'));
  assert.throws(() => requireApplicableFault(lab, 'worker-0', faultNamed('etcd-data-lost')), {
    code: 'BadUsage',
    message: /etcd-data-lost .* worker-0/,
  });
});

test('a worker node is valid only if the lab has one', () => {
  const masters = ['master-0'];
  requireNode({ masters, workers: ['worker-0'] }, 'worker-0');
  assert.throws(() => requireNode({ masters, workers: [] }, 'worker-0'), { code: 'UnknownNode' });
});

test('the lab status shows whether the operators are running, and how to start them', () => {
  const nodes = [{ name: 'master-0', address: '10.78.0.11', running: true }];
  const status = (running: boolean) =>
    renderLabStatus({ state: 'up', nodes, platform: { name: 'main', running } });
  assert.match(status(true), /The main operators are running\.$/);
  assert.match(status(false), /The main operators are not running; run `cpr lab up` to start them\.$/);
  assert.doesNotMatch(renderLabStatus({ state: 'up', nodes }), /operators/);
  assert.match(
    renderLabStatus({ state: 'up', nodes, platform: { name: 'kubeadm' } }),
    /Platform: kubeadm\.$/,
  );
});
