import { healthFact } from '../../cluster/health-fact.ts';
import type { Classification } from '../../cluster/kubelet/classification/classes.ts';
import { matchingCsrs } from '../../cluster/kubelet/own-requests.ts';
import type { ClientCsr, MasterObservation, Observation } from '../../cluster/observation.ts';
import { factOf, valueOf } from '../../cluster/reading.ts';
import { type CommonRefusal, objection, type Objection } from '../refusals.ts';
import { remediatorName } from '../remediators/pausing.ts';

/** Undefined: nothing speaks against touching this master. */
type CommonObjection = Objection<CommonRefusal> | undefined;

export interface Situation {
  observation: Observation;
  target: MasterObservation;
  /** Of every master, in the inventory's order. */
  classes: Classification[];
}

/** With fewer there may be masters that the inventory does not name. */
const mastersAtLeast = 3;

/** Only one master is touched at a time, and only while all others are known to be healthy. */
export function othersObjection({ observation, target, classes }: Situation): CommonObjection {
  const { masters } = observation;
  if (masters.length < mastersAtLeast) {
    const names = masters.map(({ name }) => name).join(', ');
    return objection(
      'OtherMasterUnknown',
      `the inventory names ${masters.length} of the nodes that have an etcd member, and there must be three at least: all masters, and the arbiter if there is one`,
      [{ fact: `masters: ${names}`, source: 'clusters.yaml' }],
    );
  }
  for (const other of masters.filter(({ name }) => name !== target.name)) {
    const found =
      healthObjection(other, 'etcd') ??
      healthObjection(other, 'apiServer') ??
      kubeletObjection(other, classes);
    if (found) return found;
  }
  return undefined;
}

function healthObjection(other: MasterObservation, part: 'etcd' | 'apiServer'): CommonObjection {
  const reading = other[part];
  const what = `${part === 'etcd' ? 'the etcd member' : 'the API server'} on ${other.name}`;
  if (reading.known && reading.value.healthy) return undefined;
  return objection(
    reading.known ? 'OtherMasterUnhealthy' : 'OtherMasterUnknown',
    `${what} is ${reading.known ? 'not healthy' : 'not known to be healthy'}; a master is touched only while all others carry the control plane`,
    [healthFact(what, reading)],
  );
}

/** A master that is not Ready and could not be looked at may have the same fault, and then two would be lost. */
function kubeletObjection({ name, node }: MasterObservation, classes: Classification[]): CommonObjection {
  const seen = classes.find((one) => one.node === name);
  if (valueOf(node)?.ready === 'True' || (seen && seen.standing !== 'unknown')) return undefined;
  const because = `${name} is not Ready, and what is wrong there is not known`;
  return objection('OtherMasterUnknown', because, seen?.evidence ?? []);
}

/** Without the kube-controller-manager nobody issues a certificate, and the kubelet would wait in vain. */
export function signerObjection({
  observation: { signer },
}: Pick<Situation, 'observation'>): CommonObjection {
  if (signer.known && signer.value.alive) return undefined;
  const because = signer.known
    ? 'no kube-controller-manager holds its lease, so nobody can sign a certificate'
    : 'whether anybody can sign a certificate could not be learnt';
  const fact = factOf(
    signer,
    'kube-controller-manager',
    ({ leaseHolder, leaseRenewedAt, leaseDurationSeconds }) =>
      `lease of ${leaseHolder}, renewed ${leaseRenewedAt}, valid ${leaseDurationSeconds} s`,
  );
  return objection('SignerDown', because, [fact]);
}

/** Without them nobody knows what the kubelet has requested, nor which request comes from its restart. */
export function requestsObjection({ observation: { csrs } }: Situation): CommonObjection {
  if (csrs.known) return undefined;
  const evidence = [factOf(csrs, 'certificate requests', () => '')];
  return objection('EvidenceIncomplete', 'the certificate requests could not be read', evidence);
}

/**
 * One that was not seen is not paused, and might reboot the master in the middle of the run. What it has begun on another master
 * goes on, paused or not.
 */
export function remediatorsObjection({ observation, target }: Situation): CommonObjection {
  const { remediators } = observation.platform;
  if (!remediators.known) {
    return objection(
      'EvidenceIncomplete',
      'whether anything else might reboot or replace a master meanwhile could not be learnt',
      [factOf(remediators, 'MachineHealthChecks and NodeHealthChecks', () => '')],
    );
  }
  const others = observation.masters.map(({ name }) => name).filter((name) => name !== target.name);
  for (const one of remediators.value) {
    const node = one.remediates?.find((name) => others.includes(name));
    if (node === undefined) continue;
    const fact = `${remediatorName(one)} remediates ${node}`;
    return objection(
      'OtherMasterUnhealthy',
      `${node} is being remediated, and may be rebooted at any moment`,
      [{ fact, source: remediators.source }],
    );
  }
  return undefined;
}

/** If two requests match, neither is approved: a kubelet whose credential is rejected has filed neither of them. */
export function csrObjection({ observation, target }: Situation): CommonObjection {
  const pending = matchingCsrs(observation, target.name).filter(({ state }) => state === 'Pending');
  if (pending.length < 2) return undefined;
  return objection(
    'TwoMatchingCsrs',
    `${pending.length} pending requests match ${target.name}, and which of them is the kubelet's cannot be told`,
    pending.map((csr) => ({ fact: csrFact(csr), source: observation.csrs.source })),
  );
}

function csrFact({ name, requester, commonName, createdAt, state }: ClientCsr): string {
  return `request ${name}: ${state}, by ${requester} for CN=${commonName}, created ${createdAt}`;
}

/**
 * Without the secret no durable bootstrap file can be made, and the node could not help itself next time. An API that did not
 * answer says nothing about the secret, so that is another refusal.
 */
export function secretObjection({ observation: { bootstrapSecret } }: Situation): CommonObjection {
  const secret = valueOf(bootstrapSecret);
  if (secret?.hasToken && secret.invalidSince === undefined) return undefined;
  const fact = factOf(bootstrapSecret, 'bootstrap secret', ({ namespace, name, hasToken, invalidSince }) => {
    const since = invalidSince === undefined ? '' : `, invalid since ${invalidSince}`;
    return `${namespace}/${name}, ${hasToken ? 'with token' : 'without token'}${since}`;
  });
  const what = 'the secret from which a durable bootstrap file is made';
  if (!bootstrapSecret.known && bootstrapSecret.cause !== 'ApiForbidden')
    return objection('EvidenceIncomplete', `${what} could not be read`, [fact]);
  const wrong = secret?.hasToken ? 'is marked invalid' : secret ? 'holds no token' : 'could not be read';
  return objection('BootstrapSecretMissing', `${what} ${wrong}`, [fact]);
}

/**
 * A kubelet without access to the API stops and replaces no static pod; one that is healed does so at once. So whatever was moved
 * away or edited meanwhile, often in the hope that it would help, would take effect just then: an etcd member that runs on
 * without its manifest would be stopped.
 */
export function manifestObjection({ target }: Pick<Situation, 'target'>): CommonObjection {
  const { kubelet, name } = target;
  if (!kubelet.known) return undefined;
  const { manifests, orphanPods, runtime } = kubelet.value;
  if (runtime === 'silent') {
    const fact = `the container runtime on ${name} does not answer`;
    const because = `the container runtime on ${name} does not answer, so its static pods are unknown; \`sudo systemctl restart crio\` restarts it`;
    return objection('EvidenceIncomplete', because, [{ fact, source: kubelet.source }]);
  }
  const facts = [
    ...orphanPods.map((pod) => `${pod.namespace}/${pod.name} runs, and no manifest is there for it`),
    ...manifests
      .filter(({ writtenSince }) => writtenSince)
      .map(({ file, podName }) => `${file} was written after the ${podName} that runs was started`),
  ];
  if (facts.length === 0) return undefined;
  return objection(
    'ManifestChanged',
    `static pods on ${name} differ from their manifests, and a kubelet that is healed would stop or replace them at once`,
    facts.map((fact) => ({ fact, source: kubelet.source })),
  );
}

/** The copies have a few kilobytes. A disk that is fuller than this has another problem first. */
const roomAtLeast = 64 * 1024 * 1024;

export function roomObjection({ target: { kubelet, name } }: Situation): CommonObjection {
  if (!kubelet.known || kubelet.value.disk.freeBytes >= roomAtLeast) return undefined;
  const fact = `${kubelet.value.disk.freeBytes} bytes are free under /var/lib/kubelet, ${roomAtLeast} are needed`;
  return objection('NoRoomForBackup', `${name} has no room for a backup`, [{ fact, source: kubelet.source }]);
}
