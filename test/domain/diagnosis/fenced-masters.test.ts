import assert from 'node:assert/strict';
import { describe, it, test } from 'node:test';
import { known } from '../../../domain/cluster/reading.ts';
import { isCause } from '../../../domain/diagnosis/causes/causes.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { twoFenced } from '../../support/etcd/kubeadm.ts';
import { etcdMaster, knownValue } from '../../support/etcd/observations.ts';
import { altered, type Break, withDifferences } from '../../support/faults/blame.ts';
import { missingFile } from '../../support/faults/differences.ts';
import { type BreakableMaster, observeOutage } from '../../support/faults/outage.ts';
import { retainedEtcdData } from '../../support/leftovers.ts';

const missingManifest = missingFile('etcd', '/etc/kubernetes/manifests/etcd.yaml');
const noLease = 'error retrieving resource lock kube-system/kube-scheduler: context deadline exceeded';

/** The diagnosis after a restore on master-0 that was aborted before the other two masters joined. */
function afterAbortedRestore(change: (first: BreakableMaster, second: BreakableMaster) => void = () => {}) {
  const masters: BreakableMaster[] = [];
  const collect = (on: BreakableMaster) => masters.push(on);
  const { observation } = observeOutage(collect, collect, collect);
  const [first, ...fenced] = masters;
  knownValue(first!.master.member!.members).splice(1);
  for (const on of fenced) {
    on.exit('etcd', 'stopped');
    on.log('kube-scheduler', noLease);
    knownValue(on.master.kubelet).traces.etcd = [retainedEtcdData({ kind: 'quarantine', manifestOut: true })];
    on.master.differences = known({ items: [missingManifest] }, 'read-settings.sh');
  }
  change(first!, fenced[0]!);
  return diagnose(observation, known({ runs: [], leaseWatched: false }, ''), twoFenced(3));
}

test('faults on several masters explain the errors that a program logs on them', () => {
  const causes = afterAbortedRestore().filter((one) => isCause(one) && one.code !== 'EtcdDataKept');
  assert.deepEqual(
    causes.map(({ code, node }) => `${code} ${node}`),
    ['EtcdMemberNotRejoined master-1', 'EtcdMemberNotRejoined master-2'],
  );
});

test("etcd's manifest is not restored on a master without a member, whatever else fails", () => {
  const findings = afterAbortedRestore((first) => first.log('kube-scheduler', noLease));
  assert.ok(findings.some((one) => isCause(one) && one.code === 'ComponentErrors'));
  assert.deepEqual(
    findings.filter(({ differences }) => differences),
    [],
  );
  assert.equal(chooseRunbook(findings)?.runbook.name, 'EtcdRecovery');
});

test('a manifest of which no quarantine has a copy is written again', () => {
  const findings = afterAbortedRestore((first, second) => {
    first.log('kube-scheduler', noLease);
    knownValue(second.master.kubelet).traces.etcd = [];
  });
  assert.deepEqual(
    findings.filter(({ differences }) => differences).map(({ node }) => node),
    ['master-1'],
  );
});

const exits: Break = (on) => on.exit('etcd', 'stopped');
const works: Break = () => {};
const corrupt: Break = (on) => {
  exits(on);
  on.isCorrupt = true;
};

function runbookFor(...masters: Break[]) {
  const { observation, etcd } = observeOutage(...masters);
  for (const { name } of observation.masters.filter(({ differences }) => differences))
    knownValue(etcdMaster(etcd, name).host).manifest.state = 'missing';
  const findings = diagnose(observation, known({ runs: [], leaseWatched: false }, ''), etcd);
  return chooseRunbook(findings)?.runbook.name;
}

describe("a member whose manifest is only in the operator's revision", () => {
  const manifest = {
    ...missingFile('etcd', '/etc/kubernetes/manifests/etcd-pod.yaml'),
    reference: 'revision' as const,
  };
  const stopped = withDifferences(exits, manifest);

  it('is left to the quorum restore, which checks its data, if the quorum is lost', () => {
    assert.equal(runbookFor(stopped, works, corrupt), 'EtcdQuorumRestore');
    assert.equal(runbookFor(stopped, stopped, stopped), 'EtcdQuorumRestore');
  });

  it('is not blamed on another edit of its master', () => {
    const edited = withDifferences(exits, manifest, altered('maxPods', { readBy: ['kubelet'] }));
    assert.equal(runbookFor(edited, works, corrupt), 'EtcdQuorumRestore');
  });

  it('is started again on a single master', () => {
    assert.equal(runbookFor(stopped), 'ConfigurationRollback');
  });

  it('is started again if the others have a quorum', () => {
    assert.equal(runbookFor(stopped, works, works), 'ConfigurationRollback');
  });
});
