import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { unknown } from '../../../../domain/cluster/reading.ts';
import {
  checkBeforeBreakGlass,
  checkBeforeRestart,
} from '../../../../domain/runbooks/kubelet-auth-recovery/before-restart.ts';
import {
  apiUnreachable,
  healthyObservation,
  incidentOn,
  kubeletOf,
  masterOf,
} from '../../../support/observations.ts';

const faults: [string, (seen: Observation) => Observation, RegExp][] = [
  [
    'the etcd member of another master fails',
    (seen) => {
      const { etcd } = masterOf(seen, 'master-2');
      if (etcd.known) etcd.value.healthy = false;
      return seen;
    },
    /etcd member on master-2/,
  ],
  [
    'the signer is down',
    (seen) => {
      if (seen.signer.known) seen.signer.value.alive = false;
      return seen;
    },
    /kube-controller-manager/,
  ],
  [
    'the runtime cannot list its pods',
    (seen) => {
      kubeletOf(seen, 'master-1').runtime = 'silent';
      return seen;
    },
    /container runtime/,
  ],
  ['the API is unreachable', apiUnreachable, /Node master-0: .*ECONNREFUSED/],
  [
    'one of the node’s manifests has been moved away',
    (seen) => {
      kubeletOf(seen, 'master-1').orphanPods.push({ namespace: 'openshift-etcd', name: 'etcd-master-1' });
      return seen;
    },
    /openshift-etcd\/etcd-master-1/,
  ],
  [
    'the node cannot be inspected',
    (seen) => {
      masterOf(seen, 'master-1').kubelet = unknown('ssh timed out', 'ssh');
      return seen;
    },
    /master-1.*ssh timed out/,
  ],
  [
    'the node is missing from the observation',
    (seen) => ({ ...seen, masters: seen.masters.filter(({ name }) => name !== 'master-1') }),
    /master-1 is not one/,
  ],
];

describe('the kubelet restart', () => {
  it('is allowed while all other masters are healthy', () => {
    assert.equal(checkBeforeRestart(incidentOn('master-1'), 'master-1'), undefined);
  });

  it('is allowed while another kubelet is lost, if etcd and the API server on that master are healthy', () => {
    const both = incidentOn('master-2', incidentOn('master-1'));
    assert.equal(checkBeforeRestart(both, 'master-1'), undefined);
  });

  it('is allowed without a signer if the strategy does not need one', () => {
    const seen = incidentOn('master-1');
    if (seen.signer.known) seen.signer.value.alive = false;
    assert.equal(checkBeforeRestart(seen, 'master-1', 'adminKubeconfig'), undefined);
    assert.equal(checkBeforeRestart(seen, 'master-1', 'relinkCertificate'), undefined);
    assert.match(checkBeforeRestart(seen, 'master-1', 'adminBootstrap') ?? '', /kube-controller-manager/);
  });

  for (const [what, change, sentence] of faults) {
    it(`is refused when ${what}`, () => {
      assert.match(checkBeforeRestart(change(incidentOn('master-1')), 'master-1') ?? '', sentence);
    });
  }
});

function withoutSigner(): Observation {
  const seen = incidentOn('master-1');
  if (seen.signer.known) seen.signer.value.alive = false;
  return seen;
}

describe('temporary cluster-admin', () => {
  it('is granted to a kubelet that is still lost, without a signer or with one', () => {
    assert.equal(checkBeforeBreakGlass(withoutSigner(), 'master-1', 'adminKubeconfig'), undefined);
    assert.equal(checkBeforeBreakGlass(incidentOn('master-1'), 'master-1', 'adminBootstrap'), undefined);
  });

  it('is refused for a kubelet that has recovered or cannot be inspected', () => {
    assert.match(
      checkBeforeBreakGlass(healthyObservation(), 'master-1', 'adminBootstrap') ?? '',
      /no longer needed/,
    );
    const uninspected = withoutSigner();
    masterOf(uninspected, 'master-1').kubelet = unknown('ssh timed out', 'ssh');
    assert.match(checkBeforeBreakGlass(uninspected, 'master-1', 'adminKubeconfig') ?? '', /ssh timed out/);
  });

  it('is refused as the kubelet’s kubeconfig if the signer is running or its status is unknown', () => {
    assert.match(
      checkBeforeBreakGlass(incidentOn('master-1'), 'master-1', 'adminKubeconfig') ?? '',
      /running again/,
    );
    const unknownSigner = { ...incidentOn('master-1'), signer: unknown('timed out', 'GET leases') };
    assert.match(
      checkBeforeBreakGlass(unknownSigner, 'master-1', 'adminKubeconfig') ?? '',
      /could not determine/,
    );
  });

  it('is refused while etcd on another master is unhealthy', () => {
    const seen = withoutSigner();
    const { etcd } = masterOf(seen, 'master-2');
    if (etcd.known) etcd.value.healthy = false;
    assert.match(checkBeforeBreakGlass(seen, 'master-1', 'adminKubeconfig') ?? '', /etcd member on master-2/);
  });
});
