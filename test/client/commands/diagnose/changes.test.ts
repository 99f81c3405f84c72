import assert from 'node:assert/strict';
import { it } from 'node:test';
import { renderChanges } from '../../../../client/commands/diagnose/render-changes.ts';
import { renderHealth } from '../../../../client/commands/diagnose/render.ts';
import type { FileChange, HostChanges } from '../../../../domain/cluster/host/changes.ts';
import type { Program } from '../../../../domain/cluster/host/programs.ts';
import { type Change, whatChanged } from '../../../../domain/diagnosis/what-changed.ts';
import { styleFor } from '../../../../lib/style.ts';
import { knownValue } from '../../../support/etcd/observations.ts';
import { type BreakableMaster, diagnoseOutage, observeOutage } from '../../../support/faults/outage.ts';
import { healthCheck } from '../../support/states.ts';

const file = (path: string, program: Program, day = 1): FileChange => ({
  path,
  readBy: [program],
  role: 'configuration',
  change: 'modified',
  at: `2025-01-0${day}T00:00:00.000Z`,
  sha256: 'new',
  isSymbolicLink: false,
  diff: ['-  a: 1', `+  a: ${'2'.repeat(100)}`],
  baseline: { origin: 'record', sha256: 'old' },
});
const changes: HostChanges = {
  record: {
    state: 'present',
    generation: '1',
    at: '2025-01-01T00:00:00.000Z',
    facts: { versions: {}, swap: [], hostname: 'a' },
  },
  current: { versions: {}, swap: ['/swap.img'] },
  files: [
    file('/api', 'kube-apiserver', 2),
    file('/etc/audit.yaml', 'kube-apiserver'),
    file('/scheduler', 'kube-scheduler'),
    file('/etcd', 'etcd'),
    file('/manager', 'kube-controller-manager'),
    ...Array.from({ length: 30 }, (_, index) => file(`/unrelated-${index}`, 'runtime', 9)),
  ],
  packages: [{ name: 'kubelet', at: '2025-01-05T00:00:00.000Z', from: '1', to: '2' }],
};

type Break = (on: BreakableMaster) => unknown;

function report(fault: Break, platformName: 'kubeadm' | 'openshift' = 'kubeadm') {
  const { observation } = observeOutage(fault);
  knownValue(observation.masters[0]!.host!).changes = changes;
  return whatChanged({ ...observation, platformName }, diagnoseOutage(fault));
}

const related = (fault: Break) =>
  report(fault)
    .changes?.items.filter((item) => item.related)
    .map((item) => (item.kind === 'file' ? item.path : item.name));
const unmounted: Break = (on) => on.exit('kube-apiserver', 'open /etc/audit.yaml: no such file or directory');
const unexplained: Break = (on) => on.exit('kube-scheduler', 'failed');
const view = { now: 0, wide: false, style: styleFor(false) };

it('puts what the cause names first, and then the changes of its program', () => {
  assert.deepEqual(related(unmounted), ['/etc/audit.yaml', '/api']);
  assert.deepEqual(
    related((on) => on.fail('kubelet', 'running with swap on is not supported')),
    ['swap', 'kubelet'],
  );
  assert.deepEqual(
    related((on) => on.exit('kube-scheduler', 'failed')),
    ['/scheduler'],
  );
  assert.deepEqual(
    related((on) => on.exit('kube-controller-manager', 'failed')),
    ['/manager'],
  );
  assert.deepEqual(
    related((on) => on.exit('etcd', 'failed')),
    ['/etcd'],
  );
});

it('reports nothing without a fault', () => {
  assert.deepEqual(
    report(() => undefined),
    {},
  );
});

it('counts unrelated changes, and lists them in the wide output', () => {
  const [short = '', wide = ''] = [false, true].map((isWide) =>
    renderChanges(report(unmounted), { ...view, wide: isWide }),
  );
  assert.match(
    short,
    /^Changed {4}master-0: \/etc\/audit.yaml modified at .*\n {13}- a: 1\n.*35 more changes\.$/s,
  );
  assert.match(wide, /swap changed from none to \/swap.img.*unrelated-29/s);
  assert.doesNotMatch(wide, /.{81}|hostname|Operators/);
});

it('says who owns the files on OpenShift', () => {
  assert.match(renderChanges(report(unmounted, 'openshift'), view), /Operators own these files/);
});

it('does not advise reverting files that are unrelated to the cause', () => {
  const swap = report((on) => on.fail('kubelet', 'running with swap on is not supported'), 'openshift');
  const screen = renderChanges(swap, { ...view, wide: true });
  assert.match(screen, /\/unrelated-0 modified/);
  assert.doesNotMatch(screen, /Revert/);
});

const labels = (items: Change[]) =>
  renderHealth({ ...healthCheck(diagnoseOutage(unexplained)), changes: { items, masters: [] } }, view).match(
    /^(Changed|Fix)/gm,
  );

it('shows the changes before the fix only if one of them is related to the cause', () => {
  const { items } = report(unmounted).changes!;
  assert.deepEqual(labels(items), ['Changed', 'Fix']);
  assert.deepEqual(labels(items.filter((item) => !item.related)), ['Fix', 'Changed']);
});

function writtenAt(path: string, role: FileChange['role'], program: Program): FileChange {
  const { diff: _diff, baseline: _baseline, ...written } = file(path, program);
  return { ...written, role };
}

function screenWithoutRecord(fault: Break, files: FileChange[], wide = false): string {
  const { observation } = observeOutage(fault);
  knownValue(observation.masters[0]!.host!).changes = {
    ...changes,
    record: { state: 'absent' },
    files,
    packages: [],
  };
  const found = whatChanged({ ...observation, platformName: 'kubeadm' }, diagnoseOutage(fault));
  return renderChanges(found, { ...view, wide });
}

it('without a record, does not list files that only have a new time, except for manifests', () => {
  const files = [
    writtenAt('/containerd.service', 'unit', 'runtime'),
    writtenAt('/etcd.yaml', 'manifest', 'etcd'),
  ];
  assert.deepEqual(screenWithoutRecord(unexplained, files).match(/\/\S+/g), ['/etcd.yaml']);
  assert.match(screenWithoutRecord(unexplained, files, true), /containerd\.service/);
});

it('without a record, does not claim that nothing has changed', () => {
  assert.equal(screenWithoutRecord(unmounted, []), '');
});

it('suspects a rewritten certificate only if the error is about credentials', () => {
  const files = [writtenAt('/server.crt', 'credential', 'etcd')];
  assert.equal(
    screenWithoutRecord((on) => on.exit('etcd', 'failed'), files),
    '',
  );
  assert.match(
    screenWithoutRecord((on) => on.exit('etcd', 'tls: bad key'), files),
    /server\.crt/,
  );
});
