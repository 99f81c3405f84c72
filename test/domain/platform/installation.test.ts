import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { known, type Reading, unknown } from '../../../domain/cluster/reading.ts';
import type { Detection } from '../../../domain/platform/detect.ts';
import {
  type Installation,
  installationOf,
  type NodeInstallation,
} from '../../../domain/platform/installation.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import { checkOtherMasters } from '../../../domain/run/preflight/masters.ts';
import { propose, type Verdict } from '../../../domain/run/verdict.ts';
import { runbooks } from '../../../domain/runbooks/index.ts';
import { kubeletAuthRecovery } from '../../../domain/runbooks/kubelet-auth-recovery/runbook.ts';
import { digestOf } from '../../../lib/digest.ts';
import { decisionOn } from '../../support/decisions.ts';
import { planFor } from '../../support/kubelet/strategies.ts';
import { healthyObservation, incidentOn } from '../../support/observations.ts';

const evidence = [{ fact: 'seen', source: 'the test' }];
const down = unknown('no route to host', 'ssh', 'NodeUnreachable');
const node = (more: Partial<NodeInstallation> = {}) =>
  known({ isRecognized: true, images: [], ...more }, 'ssh');
const running = (...tags: string[]) =>
  node({ images: tags.map((tag) => `registry.example:5000/kube-apiserver${tag}`) });

function onKubeadm(nodes: Reading<NodeInstallation>[], detected?: Detection): Installation | undefined {
  const masters = nodes.map((one, index) => ({ name: `master-${index}`, node: one }));
  return installationOf({ platformName: 'kubeadm' }, masters, detected).installation;
}

describe('the installation', () => {
  const k3s = unknown(
    'master-0: observe-kubelet: this node runs k3s, which cpr does not support',
    'ssh',
    'WrongPlatform',
  );

  it('is a mismatch only if no master has the expected files', () => {
    assert.partialDeepStrictEqual(onKubeadm([k3s, down]), { mismatch: { runs: 'k3s' } });
    assert.equal(onKubeadm([k3s, node()], { runs: 'k3s', evidence }), undefined);
  });

  it('goes by the API if the masters cannot tell', () => {
    const nodes = [down, node({ isRecognized: false })];
    assert.equal(
      onKubeadm(nodes, { platformName: 'openshift', evidence })?.mismatch?.platformName,
      'openshift',
    );
    assert.equal(onKubeadm(nodes, { platformName: 'kubeadm', evidence }), undefined);
    assert.equal(onKubeadm(nodes), undefined);
  });

  it('has external etcd only if every inspected master says so', () => {
    const external = node({ externalEtcd: 'https://10.0.0.5:2379' });
    assert.equal(onKubeadm([external, external, down])?.externalEtcd?.length, 2);
    assert.equal(onKubeadm([external, node(), node()]), undefined);
  });

  const upgrades: [string, boolean, Reading<NodeInstallation>[]][] = [
    ['masters differ', true, [running(':v1.34.3'), down, running(':v1.33.7')]],
    ['components of one master differ', true, [running(':v1.34.3', ':v1.34.2')]],
    ['kubeadm is at work', true, [node({ isUpgrading: true })]],
    ['only suffixes and digests differ', false, [running(':v1.34.3-eks-1'), running(':v1.34.3@sha256:ab')]],
    ['a tag is not a version', false, [running(':v1.34.3'), running(':lates', '@sha256:ab', '')]],
  ];
  for (const [when, expected, nodes] of upgrades)
    it(`is ${expected ? '' : 'not '}being upgraded if ${when}`, () =>
      assert.equal(onKubeadm(nodes)?.upgrade !== undefined, expected));
});

describe('a kubelet repair with external etcd', () => {
  for (const count of [1, 2, 3])
    it(`is planned on ${count} masters without any member`, () => {
      const observation = incidentOn('master-0');
      observation.masters.length = count;
      for (const master of observation.masters) {
        master.etcd = known({ healthy: true, detail: 'external', isExternal: true }, 'ssh');
        delete master.member;
      }
      const [target] = observation.masters;
      assert.equal(checkOtherMasters({ observation, target: target!, classes: [] }), undefined);
      target!.etcd = known({ healthy: true, detail: 'ok' }, 'ssh');
      assert.equal(
        checkOtherMasters({ observation, target: target!, classes: [] }) === undefined,
        count === 3,
      );
    });
});

const refused = (all: Record<string, string>, reason: string) =>
  Object.keys(all)
    .filter((name) => all[name] === reason)
    .toSorted();

describe('the shared refusals', () => {
  const waiting: Verdict = { kind: 'wait', reason: 'own', because: '', evidence };

  /** The runbooks by their reason, if each would itself have decided `own`. */
  function reasons(installation: Installation, own: Verdict = waiting): Record<string, string> {
    const input = decisionOn({ ...healthyObservation(), installation });
    return Object.fromEntries(
      runbooks.map((runbook) => {
        const verdict = decideRunbook({ ...runbook, decide: () => own }, input as never, digestOf);
        return [runbook.name, verdict.kind === 'proceed' ? 'proceed' : verdict.reason];
      }),
    );
  }

  it('stop every runbook on another platform', () => {
    const all = runbooks.map(({ name }) => name).toSorted();
    assert.deepEqual(refused(reasons({ mismatch: { runs: 'k0s', evidence } }), 'UnsupportedPlatform'), all);
    assert.deepEqual(
      refused(reasons({ mismatch: { platformName: 'kubeadm', evidence } }), 'WrongPlatform'),
      all,
    );
  });

  it('stop only the etcd runbooks if etcd is external', () => {
    assert.deepEqual(refused(reasons({ externalEtcd: evidence }), 'ExternalEtcd'), [
      'EtcdQuorumRestore',
      'EtcdRecovery',
      'EtcdSpace',
      'MasterReplacement',
    ]);
  });

  it('let an upgrade stop changes to a working etcd, but neither a restore nor a kubelet repair', () => {
    assert.partialDeepStrictEqual(reasons({ upgrade: evidence }), {
      EtcdRecovery: 'UpgradeUnfinished',
      EtcdSpace: 'UpgradeUnfinished',
      EtcdQuorumRestore: 'own',
      KubeletAuthRecovery: 'own',
      KubeletRestart: 'own',
    });
  });

  it('stop the runbooks that need a missing program, and say how to install it on each master', () => {
    const missingPrograms = [
      { node: 'master-0', programs: ['jq'], packageManager: 'zypper', source: '' },
      { node: 'master-1', programs: ['jq'], packageManager: 'zypper', source: '' },
      { node: 'master-2', programs: ['jq', 'crictl'], source: '' },
    ];
    assert.deepEqual(refused(reasons({ missingPrograms }), 'own'), ['NodeCertificates']);
    const input = decisionOn({ ...healthyObservation(), installation: { missingPrograms } });
    assert.partialDeepStrictEqual(decideRunbook(kubeletAuthRecovery, input, digestOf), {
      reason: 'NodeHealthy',
    });
    const proposing = {
      ...kubeletAuthRecovery,
      decide: () =>
        propose(
          planFor(() => {}),
          [],
        ),
    };
    const verdict = decideRunbook(proposing, input, digestOf);
    assert.ok(verdict.kind === 'refuse');
    assert.equal(verdict.reason, 'ProgramMissing');
    assert.match(verdict.handOver, /master-0 and master-1[^.]*`sudo zypper install -y jq`/);
    assert.match(verdict.handOver, /master-2[^.]*jq and crictl[^.]*\/usr\/local\/bin/);
    assert.match(verdict.handOver, /`cpr explain ProgramMissing`/);
    missingPrograms.splice(1, 1);
    assert.equal(decideRunbook(proposing, input, digestOf).kind, 'proceed', 'the plan changes only master-1');
  });

  it("keep a runbook's own refusal during an upgrade", () => {
    const own: Verdict = { kind: 'refuse', reason: 'QuorumLost', because: '', evidence, handOver: '' };
    assert.equal(reasons({ upgrade: evidence }, own)['EtcdRecovery'], 'QuorumLost');
  });
});
