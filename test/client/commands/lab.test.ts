import assert from 'node:assert/strict';
import { describe, it, test } from 'node:test';
import { chooseNode, requireApplicableFault } from '../../../client/commands/lab/faults.ts';
import { chooseSource } from '../../../client/commands/lab/kubernetes-source.ts';
import { renderLabStatus } from '../../../client/commands/lab/render.ts';
import { requireNode } from '../../../client/commands/lab/running-lab.ts';
import { faultNamed } from '../../../lab/faults/index.ts';
import { fakeConsole } from '../support/console.ts';

describe('whether Kubernetes is downloaded or built', () => {
  it('is asked once at a terminal, and Enter downloads', async () => {
    for (const [answer, source] of Object.entries({
      '': 'download',
      D: 'download',
      b: 'build',
      build: 'build',
    })) {
      const { io, err } = fakeConsole({ answers: [answer] });
      assert.equal(await chooseSource(io, {})(), source, answer);
      assert.match(err(), /download 350 MB \(about a minute\), or build it \(about 5 minutes\)\?/);
    }
  });

  it('is not asked if an option says it', async () => {
    const { io, err } = fakeConsole({ answers: [] });
    assert.equal(await chooseSource(io, { download: true })(), 'download');
    assert.equal(await chooseSource(io, { build: true })(), 'build');
    assert.equal(err(), '');
  });

  it('is conda-forge where that is available, unless an option names another source', async () => {
    const { io, err } = fakeConsole({ answers: [] });
    assert.equal(await chooseSource(io, {})('conda'), 'conda');
    assert.equal(await chooseSource(io, { yes: true })('conda'), 'conda');
    assert.equal(await chooseSource(io, { yes: true })(), 'build');
    assert.equal(await chooseSource(io, { build: true })('conda'), 'build');
    assert.equal(err(), '');
  });

  it('is not asked without a terminal: it is built', async () => {
    assert.equal(await chooseSource(fakeConsole().io, {})(), 'build');
  });

  it('is not decided by another answer, or none', async () => {
    for (const answers of [['maybe'], []])
      await assert.rejects(async () => chooseSource(fakeConsole({ answers }).io, {})(), {
        code: 'Cancelled',
      });
  });
});

test('a node to break is named as an argument or as an option; two different names are refused', () => {
  assert.equal(chooseNode(undefined, undefined), 'master-1');
  assert.equal(chooseNode('master-2', undefined), 'master-2');
  assert.equal(chooseNode(undefined, 'master-2'), 'master-2');
  assert.equal(chooseNode('master-2', 'master-2'), 'master-2');
  assert.throws(() => chooseNode('master-1', 'master-2'), { code: 'BadUsage' });
});

test('a worker can have the faults of kubelets, and none of the control plane', () => {
  const lab = { masters: ['master-0', 'master-1', 'master-2'], workers: ['worker-0'] };
  requireApplicableFault(lab, 'worker-0', faultNamed('kubelet-hung'));
  requireApplicableFault(lab, 'master-1', faultNamed('etcd-data-lost'));
  assert.throws(() => requireApplicableFault(lab, 'worker-0', faultNamed('etcd-data-lost')), {
    code: 'BadUsage',
    message: /etcd-data-lost is a fault of masters, and worker-0 is a worker/,
  });
});

test('a lab knows its worker if it has one', () => {
  const masters = ['master-0'];
  requireNode({ masters, workers: ['worker-0'] }, 'worker-0');
  assert.throws(() => requireNode({ masters, workers: [] }, 'worker-0'), { code: 'UnknownNode' });
});

test("the lab's status says whether its operators are running, and what to do if they are not", () => {
  const nodes = [{ name: 'master-0', address: '10.78.0.11', running: true }];
  const status = (running: boolean) =>
    renderLabStatus({ state: 'up', nodes, platform: { name: 'main', running } });
  assert.match(status(true), /The operators of main are running\.$/);
  assert.match(status(false), /The operators of main are not running; `cpr lab up` starts them\.$/);
  assert.doesNotMatch(renderLabStatus({ state: 'up', nodes }), /operators/);
});
