import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Observation, PendingKubeletCsr } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { isCause } from '../../../domain/diagnosis/causes/causes.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { addressChanged } from '../../support/etcd/faults.ts';
import { etcdMaster, knownValue } from '../../support/etcd/observations.ts';
import { stopComponents } from '../../support/faults/rhcos.ts';
import { hostOf } from '../../support/hosts.ts';
import { withKubeadmKubelets } from '../../support/kubelet/kubeadm.ts';
import { addOverride } from '../../support/leftovers.ts';
import {
  healthyObservation,
  kubeletOf,
  leftoverRun,
  masterOf,
  observedAt,
  secondsAfter,
} from '../../support/observations.ts';

const noOpenRuns = known({ runs: [], leaseWatched: false }, 'Temporal');
const days = (count: number) => secondsAfter(observedAt, count * 86_400);

describe('a master that has registered with a new address', () => {
  const added = '10.78.0.23';
  const old = masterOf(healthyObservation(), 'master-2').address;
  const cases: [string, string[] | undefined, Observation, string][] = [
    ['it still has the old one', [old, added], healthyObservation(), 'NodeAddressMisselected'],
    ['the old one is gone', [added], healthyObservation(), 'EtcdMemberAddressChanged'],
    ['an older script has read no addresses', undefined, healthyObservation(), 'EtcdMemberAddressChanged'],
    ['it runs kubeadm', [old, added], withKubeadmKubelets(healthyObservation()), 'EtcdMemberAddressChanged'],
  ];
  for (const [when, addresses, observation, code] of cases)
    it(`is ${code} if ${when}`, () => {
      const etcd = addressChanged('master-2', added);
      Object.assign(knownValue(etcdMaster(etcd, 'master-2').host), { addresses });
      stopComponents(observation, 'master-2');
      const causes = diagnose(observation, noOpenRuns, etcd).filter(isCause);
      assert.deepEqual(
        causes.map((one) => [one.code, one.node]),
        [[code, 'master-2']],
      );
      if (code !== 'NodeAddressMisselected') return;
      assert.ok('page' in causes[0]!.remedy);
      assert.ok(causes[0]!.commands?.join().includes(`NODEIP_HINT=${old} `));
    });
});

describe("a site's certificate", () => {
  const name =
    '/etc/kubernetes/static-pod-resources/kube-apiserver-certs/secrets/user-serving-cert-000/tls.crt';
  const findingFor = (siteEnds: number) => {
    const observation = healthyObservation();
    const { certificates } = hostOf(observation);
    certificates[0]!.validity = { notBefore: days(-31), notAfter: days(-1) };
    certificates.push({ name, validity: { notBefore: days(-365), notAfter: days(siteEnds) } });
    const [finding] = diagnose(observation, noOpenRuns);
    assert.equal(finding?.code, 'ControlPlaneCertificateInvalid');
    return finding;
  };

  it('is named before those that OpenShift renews, unless it is still valid', () =>
    assert.deepEqual(
      [-1, 5]
        .map(findingFor)
        .map(({ sentence, commands }) => [
          sentence.includes(name),
          /namedCertificates/.test(String(commands)),
        ]),
      [
        [true, true],
        [false, false],
      ],
    ));

  it('is replaced with oc, and not on the master', () => assert.equal(findingFor(-1).commandsOn, undefined));
});

const serving = (node: string): PendingKubeletCsr => ({
  name: `csr-${node}`,
  kind: 'serving',
  requester: `system:node:${node}`,
  createdAt: secondsAfter(observedAt, -600),
});

describe('a pending CSR', () => {
  const cases: [string, string[], boolean, ((observation: Observation) => unknown)?][] = [
    ['its Node does not exist', ['localhost'], false],
    ['its Node is a worker node', ['worker-0'], true],
    ['its Node is a master', ['master-1'], true],
    ["another CSR's Node exists", ['localhost', 'worker-0'], true],
    [
      'the Nodes are unknown',
      ['localhost'],
      true,
      (observation) => (observation.workers = unknown('503', '')),
    ],
  ];
  for (const [when, nodes, hasRunbook, change] of cases)
    it(`has ${hasRunbook ? 'a' : 'no'} runbook if ${when}`, () => {
      const observation = healthyObservation();
      observation.waitingRequests = known(nodes.map(serving), 'GET certificatesigningrequests');
      change?.(observation);
      const finding = diagnose(observation, noOpenRuns).find(
        ({ code }) => code === 'CertificateRequestsWaiting',
      );
      assert.equal(finding && 'runbook' in finding.remedy, hasRunbook);
    });
});

it('the changes of a running rescue are no leftovers, on any master', () => {
  const found = [{}, { rescue: 'the rescue by ada' }].map((lock) => {
    const observation = healthyObservation();
    addOverride(observation);
    kubeletOf(observation, 'master-1').traces.runs.push(leftoverRun());
    Object.assign(kubeletOf(observation, 'master-0').traces, lock);
    return diagnose(observation, noOpenRuns).map(
      ({ severity, remedy }) => severity !== 'info' || 'runbook' in remedy,
    );
  });
  assert.deepEqual(found, [
    [true, true],
    [false, false],
  ]);
});
