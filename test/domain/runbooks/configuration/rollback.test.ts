import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { FileChange } from '../../../../domain/cluster/host/changes.ts';
import { diffLines } from '../../../../domain/pages/plan-text.ts';
import { configurationRepair as repair } from '../../../../domain/runbooks/configuration-repair/runbook.ts';
import { configurationRollback as rollback } from '../../../../domain/runbooks/configuration-rollback/runbook.ts';
import { diagnoseOutage } from '../../../support/faults/outage.ts';
import {
  all,
  api,
  type Break,
  changed,
  chosen,
  decide,
  disabled,
  flags,
  healthy,
  manifest,
  missingFile,
  planned,
  rejects,
  swap,
  unmounted,
} from './outages.ts';

const digest = (change: Partial<FileChange>) => planned(rollback, all(unmounted, changed(change))).digest;

describe('ConfigurationRollback', () => {
  it('restores only what explains the failure, and shows the reverse of the edit', () => {
    const others: Partial<FileChange>[] = [
      { path: flags, readBy: ['kubelet'], role: 'environment' },
      { path: '/pki/apiserver.crt', role: 'credential' },
      { path: '/etc/audit.yaml', role: 'configuration', change: 'added' },
    ];
    for (const failure of [
      missingFile,
      (on) => on.exit(api, 'an error that cpr has never seen'),
    ] satisfies Break[]) {
      const { plan } = planned(rollback, all(failure, changed({}, ...others)));
      assert.deepEqual(plan.pins.actions['restore-master-0']!.args, [api, manifest, 'bad', '/copy', 'good']);
      assert.deepEqual(diffLines(plan), [`${manifest} on master-0`, '-new', '+old']);
    }
  });

  it('says that the API server restarts with etcd', () => {
    const file = { path: '/etc/kubernetes/manifests/etcd.yaml', readBy: ['etcd' as const] };
    const { plan } = planned(
      rollback,
      all((on) => on.exit('etcd', 'flag provided but not defined: -x'), changed(file)),
    );
    assert.match(JSON.stringify(plan), /Restarts the kubelet, etcd,? and the API server/);
  });

  it('needs a new approval after another edit, but not as time passes', () => {
    assert.notEqual(digest({}), digest({ sha256: 'other' }));
    assert.equal(digest({}), digest({ at: '2026-01-01T00:00:00Z' }));
  });

  it('is not offered if the binary or the boot state changed instead of the file', () => {
    const unrelated = changed({
      path: '/var/lib/kubelet/config.yaml',
      readBy: ['kubelet'],
      role: 'configuration',
    });
    assert.equal(chosen(rejects('--network-plugin'), unrelated), repair.name);
    assert.equal(chosen(swap, unrelated), repair.name);
    assert.equal(
      chosen(rejects('--network-plugin'), changed({ path: flags, readBy: ['kubelet'] })),
      rollback.name,
    );
  });

  it('is not offered for an edit that no program fails with, or from a copy that is not known to be good', () => {
    assert.equal(chosen(changed({})), undefined);
    assert.equal(
      chosen(missingFile, changed({ baseline: { origin: 'kubeadm backup', sha256: 'a', copy: '/a' } })),
      undefined,
    );
  });

  const blockers: [RegExp, Break][] = [
    [/downgrade etcd/, changed({ rollbackBlocker: 'it would downgrade etcd' })],
    [/symbolic link/, changed({ isSymbolicLink: true })],
    [/too many files/, all(changed({}), (on) => (on.host.changes!.incomplete = 'too many files'))],
    [
      /is damaged/,
      all(changed(), (on) => (on.host.changes!.record = { state: 'damaged', why: 'truncated' })),
    ],
  ];
  for (const [pattern, change] of blockers)
    it(`gives advice instead, with ${pattern}`, () => {
      assert.equal(decide(rollback, [all(missingFile, change)]).kind, 'refuse');
      assert.match(diagnoseOutage(all(missingFile, change))[0]!.fix!, pattern);
    });

  it('restarts a serving component only while the other masters are healthy', () => {
    const probe = all(changed({}), (on) => {
      on.config.listeners!.push({ port: 6443, process: api, pid: 8 });
      on.manifest(api).settings!.probes[0]!.port = 1;
    });
    planned(rollback, probe, healthy, healthy);
    assert.match(decide(rollback, [probe, disabled, healthy]).because, /can do without/);
  });
});
