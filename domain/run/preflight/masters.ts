import { healthFact } from '../../cluster/health-fact.ts';
import { blockerErrors, describeBlocker } from '../../cluster/kubelet/blocker.ts';
import type { Classification } from '../../cluster/kubelet/classification/classes.ts';
import type { BlockingUnit } from '../../cluster/kubelet/evidence.ts';
import { matchingCsrs } from '../../cluster/kubelet/kubelet-csrs.ts';
import type { ClientCsr, MasterObservation, Observation } from '../../cluster/observation.ts';
import { type Evidence, evidenceFrom, factOf, type Reading, valueOf } from '../../cluster/reading.ts';
import { hasExternalEtcd, isSingleNode, quorumOf } from '../../cluster/topology.ts';
import type { PriorFaults } from '../prior-faults.ts';
import { type CommonRefusal, preflightFailure, type PreflightFailure } from '../refusals.ts';
import { remediatorName } from '../remediators.ts';

/** Undefined if the check passed. */
type CheckResult = PreflightFailure<CommonRefusal> | undefined;

export interface Situation {
  observation: Observation;
  target: MasterObservation;
  /** One per master, in inventory order. */
  classes: Classification[];
  /** The prior faults that the plan records. Set only by runbooks that repair a kubelet. */
  priorFaults?: PriorFaults | undefined;
}

/** With fewer, the inventory may be missing some masters, unless etcd confirms a single node. */
const minMasters = 3;

/** Only one master is changed at a time, and only while all others are known to be healthy, or the plan lists them. */
export function checkOtherMasters({
  observation,
  target,
  classes,
  priorFaults = {},
}: Situation): CheckResult {
  const { masters } = observation;
  const { failedMasters = [], cannotReport } = priorFaults;
  const isApiDown = cannotReport && !observation.api.known;
  // A member cannot list its peers while it is down, or its certificates are expired.
  const isUncounted =
    cannotReport && !target.member?.members.known && unlistedMasters(observation).length === 0;
  if (masters.length < minMasters && !isUncounted && !isCompleteInventory(observation)) {
    const names = masters.map(({ name }) => name).join(', ');
    const singleMasterNote =
      masters.length === 1 ? '. A single master is accepted only if etcd and the Nodes show no other' : '';
    return preflightFailure(
      'OtherMasterUnknown',
      `the inventory lists ${masters.length} of the nodes that run an etcd member, but must list at least three: all masters, and the arbiter if there is one${singleMasterNote}`,
      [
        { fact: `masters: ${names}`, source: 'clusters.yaml' },
        ...masters.flatMap(membersFact),
        ...unlistedMasters(observation),
      ],
    );
  }
  return masters
    .filter(({ name }) => name !== target.name && !failedMasters.includes(name))
    .map(
      (other) =>
        checkComponentHealth(other, 'etcd') ??
        (isApiDown
          ? undefined
          : (checkComponentHealth(other, 'apiServer') ?? checkOtherKubelet(other, classes))),
    )
    .find(Boolean);
}

/**
 * A member that is not in the inventory is not checked and may be down. The listed members must therefore form a quorum
 * without the one that is being changed.
 */
export function checkUnlistedVoters({
  observation: { masters },
}: Pick<Situation, 'observation'>): CheckResult {
  const { length } = masters;
  const lists = masters.map(({ member }) => valueOf(member?.members) ?? []);
  const voters = Math.max(...lists.map((list) => list.filter(({ learner }) => !learner).length));
  if (voters <= length || length - 1 >= quorumOf(voters) || hasExternalEtcd(masters)) return undefined;
  const because = `etcd has ${voters} voters, but the inventory lists ${length}`;
  return preflightFailure('OtherMasterUnknown', because, masters.flatMap(membersFact));
}

/** External etcd says nothing about the number of masters, so the Nodes must agree too. */
function isCompleteInventory(observation: Observation): boolean {
  const { masters } = observation;
  return unlistedMasters(observation).length === 0 && (isSingleNode(masters) || hasExternalEtcd(masters));
}

function unlistedMasters({ workers }: Observation): Evidence[] {
  const unlisted = (valueOf(workers) ?? []).filter(({ isMaster }) => isMaster);
  return unlisted.map(({ name }) => ({ fact: `Node ${name} is also a master`, source: 'GET nodes' }));
}

function membersFact({ name, member }: MasterObservation): Evidence[] {
  if (!member) return [];
  return [
    factOf(member.members, `etcd members according to ${name}`, (all) =>
      all.map((one) => one.name).join(', '),
    ),
  ];
}

function checkComponentHealth(other: MasterObservation, part: 'etcd' | 'apiServer'): CheckResult {
  const reading = other[part];
  const what = `${part === 'etcd' ? 'the etcd member' : 'the API server'} on ${other.name}`;
  if (reading.known && reading.value.healthy) return undefined;
  const health = reading.known ? 'unhealthy' : 'not known to be healthy';
  return preflightFailure(
    reading.known ? 'OtherMasterUnhealthy' : 'OtherMasterUnknown',
    `${what} is ${health}; a master is changed only while the control plane is healthy on all other masters`,
    [healthFact(what, reading)],
  );
}

/** A master that is not Ready and could not be inspected may have the same fault, which would leave two down. */
function checkOtherKubelet({ name, node }: MasterObservation, classes: Classification[]): CheckResult {
  const seen = classes.find((one) => one.node === name);
  if (valueOf(node)?.ready === 'True' || (seen && seen.standing !== 'unknown')) return undefined;
  const because = `${name} is not Ready, and the cause is unknown`;
  return preflightFailure('OtherMasterUnknown', because, seen?.evidence ?? []);
}

/** Without the kube-controller-manager no certificate is issued, and the kubelet would wait indefinitely. */
export function checkSigner({ observation: { signer } }: Pick<Situation, 'observation'>): CheckResult {
  if (signer.known && signer.value.alive) return undefined;
  const because = signer.known
    ? 'no kube-controller-manager holds the leader Lease, so certificates cannot be signed'
    : 'could not determine whether the certificate signer is running';
  const fact = factOf(
    signer,
    'kube-controller-manager',
    ({ leaseHolder, leaseRenewedAt, leaseDurationSeconds }) =>
      `Lease held by ${leaseHolder}, renewed ${leaseRenewedAt}, valid for ${leaseDurationSeconds} s`,
  );
  return preflightFailure('SignerDown', because, [fact]);
}

/** The CSRs show what the kubelet has requested, and which CSR results from its restart. */
export function checkCsrsReadable({ observation: { csrs } }: Situation): CheckResult {
  if (csrs.known) return undefined;
  const evidence = [factOf(csrs, 'CSRs', () => '')];
  return preflightFailure('EvidenceIncomplete', 'could not read the CSRs', evidence);
}

/**
 * An unknown remediator is not paused and might reboot the master during the run. A remediation that has started on
 * another master continues even if the remediator is paused.
 */
export function checkRemediators({ observation, target }: Situation): CheckResult {
  const { remediators } = observation.platform;
  if (!remediators.known) {
    return preflightFailure(
      'EvidenceIncomplete',
      'could not determine whether a remediator might reboot or replace a master during the run',
      [factOf(remediators, 'MachineHealthChecks and NodeHealthChecks', () => '')],
    );
  }
  const others = observation.masters.map(({ name }) => name).filter((name) => name !== target.name);
  for (const one of remediators.value) {
    const node = one.remediates?.find((name) => others.includes(name));
    if (node === undefined) continue;
    const fact = `${remediatorName(one)} is remediating ${node}`;
    return preflightFailure(
      'OtherMasterUnhealthy',
      `${node} is being remediated and may be rebooted at any moment`,
      [{ fact, source: remediators.source }],
    );
  }
  return undefined;
}

/** If two CSRs match, neither is approved: a kubelet whose credential is rejected submitted neither. */
export function checkNoCompetingCsrs({ observation, target }: Situation): CheckResult {
  const pending = matchingCsrs(observation, target.name).filter(({ state }) => state === 'Pending');
  if (pending.length < 2) return undefined;
  return preflightFailure(
    'TwoMatchingCsrs',
    `${pending.length} pending CSRs match ${target.name}, and the kubelet's own cannot be identified`,
    pending.map((csr) => ({ fact: csrFact(csr), source: observation.csrs.source })),
  );
}

function csrFact({ name, requester, commonName, createdAt, state }: ClientCsr): string {
  return `CSR ${name}: ${state}, by ${requester} for CN=${commonName}, created ${createdAt}`;
}

/**
 * Without the secret there is no long-lived bootstrap kubeconfig, so the node could not recover unaided next time. An
 * unresponsive API server does not mean that the secret is missing, so that gets a different refusal.
 */
export function checkBootstrapSecret({ observation: { bootstrapSecret } }: Situation): CheckResult {
  const secret = valueOf(bootstrapSecret);
  if (secret?.hasToken && secret.invalidSince === undefined) return undefined;
  const fact = factOf(bootstrapSecret, 'bootstrap secret', ({ namespace, name, hasToken, invalidSince }) => {
    const since = invalidSince === undefined ? '' : `, invalid since ${invalidSince}`;
    return `${namespace}/${name}, ${hasToken ? 'with token' : 'without token'}${since}`;
  });
  const what = 'the secret needed for a long-lived bootstrap kubeconfig';
  if (!bootstrapSecret.known && bootstrapSecret.cause !== 'ApiForbidden')
    return preflightFailure('EvidenceIncomplete', `${what} could not be read`, [fact]);
  const wrong = secret?.hasToken ? 'is marked invalid' : secret ? 'has no token' : 'could not be read';
  return preflightFailure('BootstrapSecretMissing', `${what} ${wrong}`, [fact]);
}

/**
 * A kubelet without API access does not stop or replace static pods, but a recovered one does so immediately. Any
 * manifest moved or edited during the outage, often as an attempted fix, would take effect then: an etcd member running
 * without its manifest would be stopped.
 */
export function checkManifests({ target }: Pick<Situation, 'target'>): CheckResult {
  const { kubelet, name } = target;
  if (!kubelet.known) return undefined;
  const { runtime, runtimeUnit = 'crio' } = kubelet.value;
  if (runtime === 'unknown') {
    const fact = `the pods on ${target.name} cannot be listed without jq and crictl`;
    return preflightFailure('EvidenceIncomplete', fact, [{ fact, source: kubelet.source }]);
  }
  if (runtime === 'silent') {
    const fact = `the container runtime on ${name} is unresponsive`;
    const because = `the container runtime on ${name} is unresponsive, so its static pods are unknown; \`sudo systemctl restart ${runtimeUnit}\` restarts it`;
    return preflightFailure('EvidenceIncomplete', because, [{ fact, source: kubelet.source }]);
  }
  const facts = changedPodsOn(target).map(({ fact }) => fact);
  if (facts.length === 0) return undefined;
  return preflightFailure(
    'ManifestChanged',
    `static pods on ${name} differ from their manifests, and a recovered kubelet would stop or replace them immediately`,
    evidenceFrom(kubelet.source, facts),
  );
}

/** The running static pods that a restarted kubelet would stop or replace. */
export function changedPodsOn({ kubelet }: MasterObservation): { pod: string; fact: string }[] {
  const { manifests = [], orphanPods = [] } = valueOf(kubelet) ?? {};
  return [
    ...orphanPods.map(({ namespace, name }) => ({
      pod: name,
      fact: `${namespace}/${name} is running but has no manifest`,
    })),
    ...manifests
      .filter(({ writtenSince }) => writtenSince)
      .map(({ file, podName }) => ({
        pod: podName,
        fact: `${file} was modified after the running ${podName} pod started`,
      })),
  ];
}

/** A working kubelet starts etcd. On the master that ran `kubeadm init`, that could split the cluster. */
export function checkEtcdData({ target: { kubelet, name } }: Pick<Situation, 'target'>): CheckResult {
  if (!valueOf(kubelet)?.etcdWouldStartEmpty) return undefined;
  const fact =
    'the data directory has no member/wal, and the manifest lacks --initial-cluster-state=existing';
  return preflightFailure(
    'EtcdWouldStartEmpty',
    `etcd on ${name} has no data, so a recovered kubelet would start a new, empty etcd cluster`,
    [{ fact, source: kubelet.source }],
  );
}

/** A restart would wait for the same unit, or run a failed one again, which may reconfigure the network. */
export function checkUnitsCanStart({
  target: { kubelet, name },
}: {
  target: { name: string; kubelet: Reading<{ blocker?: BlockingUnit }> };
}): CheckResult {
  const blocker = valueOf(kubelet)?.blocker;
  if (!blocker) return undefined;
  const because = describeBlocker(name, blocker);
  return preflightFailure('UnitBlocked', because, [
    ...blockerErrors(name, blocker),
    { fact: because, source: kubelet.source },
  ]);
}

/** The backup is only a few kilobytes, but a disk with less free space than this must be fixed first. */
const minFreeBytes = 64 * 1024 * 1024;

export function checkBackupSpace({ target: { kubelet, name } }: Pick<Situation, 'target'>): CheckResult {
  if (!kubelet.known || kubelet.value.disk.freeBytes >= minFreeBytes) return undefined;
  const fact = `${kubelet.value.disk.freeBytes} bytes are free under /var/lib/kubelet; ${minFreeBytes} are required`;
  return preflightFailure('NoRoomForBackup', `${name} does not have enough disk space for a backup`, [
    { fact, source: kubelet.source },
  ]);
}
