import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { diagnose as diagnoseWith } from '../../../domain/diagnosis/diagnose.ts';
import { type Finding, findingCodes, headlineOf } from '../../../domain/diagnosis/finding.ts';
import { certificateFaults } from '../../support/faults/certificates.ts';
import { componentFaults } from '../../support/faults/components.ts';
import { etcdFaults } from '../../support/faults/etcd.ts';
import { hostFaults } from '../../support/faults/hosts.ts';
import { installationFaults } from '../../support/faults/installation.ts';
import { nodeFaults, throughMaster } from '../../support/faults/nodes.ts';
import { permissionFaults } from '../../support/faults/permissions.ts';
import { platformFaults } from '../../support/faults/platform.ts';
import { podFaults } from '../../support/faults/pods.ts';
import { rhcosFaults } from '../../support/faults/rhcos.ts';
import { addOverride, setOverrideReading } from '../../support/leftovers.ts';
import {
  apiUnreachable,
  healthyObservation,
  incidentOn,
  kubeletOf,
  laterObservation,
  leftoverRun,
  masterOf,
  masters,
  nodeOf,
  observedAt,
  secondsAfter,
  unreachableBySsh,
} from '../../support/observations.ts';

/** No recovery is open. */
function diagnose(observation: Observation): Finding[] {
  return diagnoseWith(observation, known({ runs: [], leaseWatched: false }, 'Temporal'));
}

test('a healthy control plane has no findings, now and later', () => {
  assert.deepEqual(diagnose(healthyObservation()), []);
  assert.deepEqual(diagnose(laterObservation(healthyObservation(), 600)), []);
});

for (const node of masters) {
  test(`the incident on ${node} is one finding that names the node, certificate, credential and runbook`, () => {
    const findings = diagnose(incidentOn(node));
    assert.equal(findings.length, 1);
    const [finding] = findings;
    assert.deepEqual(
      [finding?.code, finding?.severity, finding?.node, finding?.remedy],
      ['KubeletClientCredentialLost', 'critical', node, { runbook: 'KubeletAuthRecovery', target: node }],
    );
    assert.match(finding?.sentence ?? '', /certificate .*missing.*bootstrap .*rejected/);
    const facts = (finding?.evidence ?? []).map(({ fact }) => fact).join('\n');
    for (const consequence of [
      /Ready=Unknown/,
      /openshift-etcd\/etcd-.*missing/,
      /system:anonymous.*412 times/,
    ]) {
      assert.match(facts, consequence, 'consequences are listed as evidence');
    }
  });
}

test('the incident is detected while the Node is still Ready', () => {
  const observation = incidentOn('master-1');
  Object.assign(nodeOf(observation, 'master-1'), {
    ready: 'True',
    leaseRenewedAt: secondsAfter(observedAt, -125),
  });
  assert.deepEqual(codesOf(observation), ['KubeletClientCredentialLost on master-1']);
});

test('a master that is unreachable over SSH is critical once its Lease is stale, even if its Node is still Ready', () => {
  const observation = unreachableBySsh(healthyObservation(), 'master-1');
  assert.equal(diagnose(observation)[0]?.severity, 'warning');
  nodeOf(observation, 'master-1').leaseRenewedAt = secondsAfter(observedAt, -50);
  assert.equal(diagnose(observation)[0]?.severity, 'critical');
});

const faults = [
  ...hostFaults,
  ...certificateFaults,
  ...componentFaults,
  ...etcdFaults,
  ...nodeFaults,
  ...platformFaults,
  ...podFaults,
  ...permissionFaults,
  ...installationFaults,
  ...rhcosFaults,
];

for (const [name, expected, change, text] of faults) {
  test(`${expected.join(', ')} when ${name}`, () => {
    const observation = healthyObservation();
    change(observation, kubeletOf(observation, 'master-1'));
    assert.deepEqual(codesOf(observation), expected);
    const [first] = diagnose(observation);
    if (text) assert.match([first?.sentence, first?.errors?.[0]?.fact].join(' '), text);
    for (const finding of diagnose(observation)) {
      const { evidence, sentence } = finding;
      assert.ok(headlineOf(finding).length <= 60, headlineOf(finding));
      assert.ok(evidence.length > 0 && evidence.every(({ fact }) => fact !== ''));
      assert.match(sentence, /^([A-Z\d]|master-|etcd |\w+\.service ).*\.$/);
    }
  });
}

/** Covered in the etcd, outages, site-faults and backups tests, and in test/client/must-gather/incidents.test.ts. */
const coveredElsewhere =
  /^(EtcdMember(?!Unhealthy)|EtcdDataUnreadable|MastersMoved|MasterReset|HostKeyRejected|NodeNameChanged|NodeAddressMisselected|EtcdPeerUrlStale|StaticPodMisconfigured|ConfigurationDiffers|MachineAddressStale|NodeStatusStale|GatherFailed|AlertsFiring|UpdateStuck|Backup)/;

test('every finding is covered by a case above', () => {
  const reached = new Set(faults.flatMap(([, codes]) => codes.map((code) => code.split(' ')[0])));
  assert.deepEqual(
    findingCodes.filter((code) => !reached.has(code) && !coveredElsewhere.test(code)),
    ['KubeletClientCredentialLost'],
  );
});

test('other faults are still found when the API endpoint is down', () => {
  const observation = throughMaster(incidentOn('master-1'));
  const [finding, ...others] = diagnose(observation);
  assert.deepEqual(
    [finding?.code, others.map(({ code }) => code)],
    ['ApiEndpointDown', ['KubeletClientCredentialLost']],
  );
  const evidence = finding?.evidence.map(({ fact }) => fact).join() ?? '';
  assert.match(evidence, /https:.*: connect ETIMEDOUT/);
  assert.match(evidence, /master-2: healthy/);
});

test('causes come first: a failed etcd before the API outage that it causes, and warnings last', () => {
  const observation = apiUnreachable(healthyObservation());
  masterOf(observation, 'master-1').etcd = known({ healthy: false, detail: '503' }, '');
  kubeletOf(observation, 'master-0').adminCredentials.push('/var/lib/kubelet/pki/x');
  assert.deepEqual(codesOf(observation), [
    'EtcdMemberUnhealthy on master-1',
    'ApiUnreachable',
    'AdminCredentialOnNode on master-0',
  ]);
});

test('two faults on two masters are two findings', () => {
  const observation = incidentOn('master-2', incidentOn('master-1'));
  assert.deepEqual(codesOf(observation), [
    'KubeletClientCredentialLost on master-1',
    'KubeletClientCredentialLost on master-2',
  ]);
});

test('the files of an open run are not leftovers, and leftovers are informational while the open runs are unknown', () => {
  const observation = healthyObservation();
  const kubelet = kubeletOf(observation, 'master-1');
  kubelet.bootstrap.tokenExpiresAt = secondsAfter(observedAt, 1_800);
  kubelet.traces = { runs: [leftoverRun({ holdsBootstrap: true })], lockHeld: true };
  assert.equal(diagnose(observation).length, 2);
  assert.deepEqual(
    diagnoseWith(observation, known({ runs: ['0b1c2d3e4f50'], leaseWatched: false }, 'Temporal')),
    [],
  );
  const undecided = diagnoseWith(observation, unknown('deadline exceeded', 'Temporal'));
  assert.deepEqual(
    undecided.map(({ severity, remedy }) => [severity, 'page' in remedy]),
    [
      ['info', true],
      ['info', true],
    ],
  );
});

test('a temporary override is not a leftover while its watchdog is running', () => {
  const observation = healthyObservation();
  addOverride(observation);
  const watched = known({ runs: [], leaseWatched: true }, 'Temporal');
  assert.deepEqual(diagnoseWith(observation, watched), []);
});

test('a leftover override is reverted by Cleanup, or manually if it was modified afterwards', () => {
  const observation = healthyObservation();
  addOverride(observation);
  assert.deepEqual(
    diagnose(observation).map(({ remedy }) => remedy),
    [{ runbook: 'Cleanup', target: 'lab' }],
  );
  setOverrideReading(observation, { state: 'foreign', evidence: ['it is false'], noted: true });
  const [changed] = diagnose(observation);
  assert.deepEqual(
    [changed?.code, changed?.remedy],
    ['OverrideLeaseLeft', { page: 'docs/findings.md#overrideleaseleft' }],
  );
  setOverrideReading(observation, { state: 'foreign', evidence: ['it is true'] });
  assert.deepEqual(diagnose(observation), [], 'a manually set value is not a leftover');
});

test('a kubelet that waits with the credential of a terminated run is recovered by the runbook', () => {
  const observation = incidentOn('master-1');
  const { bootstrap } = kubeletOf(observation, 'master-1');
  Object.assign(bootstrap, { accepted: 'yes', tokenExpiresAt: secondsAfter(observedAt, 1_800) });
  const [first] = diagnose(observation);
  assert.deepEqual(first?.remedy, { runbook: 'KubeletAuthRecovery', target: 'master-1' });
});

test('an inventory without masters has no findings', () => {
  const observation = healthyObservation();
  observation.masters = [];
  assert.deepEqual(diagnose(observation), []);
});

/** `ApiUnreachable < EtcdQuorumLost` means that the first is caused by the second. */
function codesOf(observation: Observation): string[] {
  return diagnose(observation).map((finding) => {
    const { cause } = finding;
    return cause ? `${nameOf(finding)} < ${nameOf(cause)}` : nameOf(finding);
  });
}

function nameOf({ code, node }: { code: string; node?: string }): string {
  return node === undefined ? code : `${code} on ${node}`;
}

test('a kubelet that runs as cluster-admin is reported with its fault class, its files and the runbook that removes them', () => {
  const observation = healthyObservation();
  const kubelet = kubeletOf(observation, 'master-1');
  kubelet.adminCredentials.push('/var/lib/kubelet/kubeconfig');
  if (kubelet.kubeconfig.state === 'present') kubelet.kubeconfig.embeddedOrganizations = ['system:masters'];
  const [finding] = diagnose(observation);
  assert.match(finding?.sentence ?? '', /identity.*; .*system:masters.*master-1/);
  assert.ok(finding?.evidence.some(({ fact }) => fact === '/var/lib/kubelet/kubeconfig'));
  assert.deepEqual(finding?.remedy, { runbook: 'KubeletAuthRecovery', target: 'master-1' });
});
