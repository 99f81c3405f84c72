import { hostsOf, includesHost } from '../../../cluster/etcd/addresses.ts';
import { hostAndPort, withSecondAddress } from '../../../cluster/host/new-machine.ts';
import { evidenceFrom, type Unknown } from '../../../cluster/reading.ts';
import { replaceCommand } from '../../../run/choices/replace.ts';
import { checkNewMachine, preflightWarnings, withFacts } from '../../../run/preflight/new-machine.ts';
import type { Refuse } from '../../../run/verdict.ts';
import { listOf } from '../../../text.ts';
import type { Membership } from '../membership.ts';
import type { Candidate, JoinSource, ReplacementDecision, UnconfirmedKey } from '../observation.ts';
import { guardDays, isGuarded, type JoinParameters, type ReplacementParameters } from '../parameters.ts';
import { refuse, refuseFor } from '../refusals.ts';

type Common = Omit<ReplacementParameters, 'summary'>;

const factsOf = ({ why, source }: Unknown) => [{ fact: why, source }];

export function planJoin(
  input: ReplacementDecision,
  common: Common,
  { databaseBytes }: Membership,
): JoinParameters | Refuse {
  const found = findMachines(input, common);
  if ('kind' in found) return found;
  const { source, candidate } = found;
  const { name, entry, machine } = candidate;
  const { settings, shared, sha256, isTainted } = source;
  const failure = checkNewMachine(machine, settings, databaseBytes);
  const refusal = failure ? refuseFor(failure) : checkPlaceInCluster(candidate, source, common);
  if (refusal) return refusal;
  const executor = common.survivors.find(({ node }) => node === source.node);
  if (!executor)
    return refuse('OtherMemberUnhealthy', `${source.node} has an API server, but no healthy member`, []);
  const address = machine.sourceAddress;
  const params = {
    ...common,
    executor,
    machine: {
      name,
      id: machine.id,
      address,
      ...withSecondAddress(machine, settings),
      entry,
      directories: settings.directories,
    },
    source: { shared, sha256, isTainted },
    peerUrl: `https://${hostAndPort(address, settings.ports.peer)}`,
    ignoredChecks: [...new Set(machine.preflight.map(({ check }) => check))],
  };
  return { ...params, summary: summaryOf(params, source, candidate) };
}

function findMachines(
  input: ReplacementDecision,
  { target }: Common,
): { source: JoinSource; candidate: Candidate } | Refuse {
  const { join } = input.observation;
  if (input.policy.managedBy)
    return refuse(
      'JoinNotPossible',
      'Cluster API manages the masters, and replaces one when its Machine is deleted',
      [],
    );
  if (!join)
    return refuse('JoinNotPossible', 'a new machine can only be reached over SSH, not through pods', []);
  const { source, candidate } = join;
  if (!source.known)
    return refuse(
      'EvidenceIncomplete',
      `the settings of the other masters could not be read: ${source.why}`,
      factsOf(source),
    );
  if (source.value.obstacle) return refuse('JoinNotPossible', source.value.obstacle, []);
  if (!candidate.known)
    return refuse(
      'NewMachineUnreachable',
      `no new machine was found: ${candidate.why.replace(/\.$/, '')}`,
      factsOf(candidate),
    );
  if ('fingerprint' in candidate.value) return refuseHostKey(input, target.node, candidate.value);
  return { source: source.value, candidate: candidate.value };
}

function refuseHostKey(
  { request }: ReplacementDecision,
  node: string,
  { address, fingerprint, command }: UnconfirmedKey,
): Refuse {
  const state = request.replace?.hostKey
    ? 'is not the one that you confirmed'
    : 'is new, and needs your confirmation';
  const refusal = refuse('HostKeyUnconfirmed', `the SSH host key at ${address} ${state}`, [
    { fact: `its fingerprint is ${fingerprint}`, source: `ssh ${address}` },
  ]);
  const confirm = replaceCommand(request.cluster, node, { ...request.replace, hostKey: fingerprint });
  return {
    ...refusal,
    handOver: `Run \`${command}\` on the machine's console. Only if it shows the same fingerprint, run \`${confirm}\`. ${refusal.handOver}`,
  };
}

function checkPlaceInCluster(
  { name, machine, isNameTaken, inbound }: Candidate,
  { node }: JoinSource,
  { survivors, remaining }: Common,
): Refuse | undefined {
  const peers = survivors.flatMap(({ peerUrls }) => hostsOf(peerUrls));
  const problems = [
    (isNameTaken || remaining.includes(name)) && `another node is named ${name}: change the hostname`,
    !/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(name) && `${name} is not a valid node name`,
    machine.sourceAddress === '' && `it has no route to ${node}`,
    includesHost(peers, machine.sourceAddress) && `another master has its address, ${machine.sourceAddress}`,
    ...Object.entries(machine.ports).map(
      ([port, state]) => state !== 'this-cluster' && `it does not reach the cluster at ${port} (${state})`,
    ),
    // Nothing listens there yet, so only a firewall would keep the connection from being refused.
    ...Object.entries(inbound).map(
      ([port, state]) => state !== 'closed' && `${node} finds ${port} ${state}: check the firewall`,
    ),
  ].filter((problem) => problem !== false);
  if (problems.length === 0) return undefined;
  return refuse(
    'MachineNotPrepared',
    withFacts(`the machine ${machine.hostname} cannot join`, problems),
    evidenceFrom(`${machine.hostname} and ${node}`, problems),
  );
}

function summaryOf(
  params: Omit<JoinParameters, 'summary'>,
  { node, settings }: JoinSource,
  { machine }: Candidate,
): JoinParameters['summary'] {
  const { target, old, survivors } = params;
  const { name, address, entry } = params.machine;
  const others =
    settings.otherManifests.length > 0 &&
    `Add what ${node} has beyond kubeadm's static pods: ${listOf(settings.otherManifests)}.`;
  const hostname = machine.hostname === name ? '' : ` (hostname ${machine.hostname})`;
  const impact = [
    `By approving, you confirm that the old machine of ${target.node} is erased, or is off and will stay off.`,
    isGuarded(params) &&
      `For ${guardDays} days, cpr disables its control plane if it returns at ${old.entry.address}.`,
    "The new machine gets the cluster's CA keys. The API stays up, and no data is lost.",
    survivors.length === 1 && 'etcd then has two members, and needs both until a third has joined.',
    others && "Only kubeadm's static pods are copied.",
    ...preflightWarnings(machine),
  ];
  const afterwards = [
    old.entry.address !== entry.address &&
      `Replace the old address with ${address} in the load balancer and DNS.`,
    others,
    "Add your own labels and taints to the Node. If the old disk still exists, erase it: it has the cluster's keys.",
  ];
  return {
    plan: `Take a snapshot, remove ${target.node} from the cluster, and join the blank machine at ${address}${hostname} as ${name}, with the files and settings of ${node}.`,
    done: `Snapshot taken, old master removed, ${name} joined at ${address}.`,
    impact: impact.filter(Boolean).join(' '),
    afterwards: afterwards.filter(Boolean).join(' '),
  };
}
