import { known, unknown, valueOf } from '../../domain/cluster/reading.ts';
import type {
  JoinObservation,
  ReplacementObservation,
} from '../../domain/runbooks/master-replacement/observation.ts';
import type { NewMachineActivities } from '../cluster/new-machine/activities.ts';
import { failure } from '../common/failure.ts';
import { etcdObservationOf } from '../simulator/etcd/observe.ts';
import { serving } from '../simulator/etcd/operator.ts';
import { etcdMasterIn, type EtcdModel } from '../simulator/etcd/state.ts';
import { change, unchanged } from '../simulator/kubelet/actions.ts';
import { blankMachine, defaultSettings } from '../simulator/observations/new-machine.ts';
import { nodeIn } from '../simulator/state.ts';
import type { ReplacementActivities } from './activities.ts';
import { provisionObservationOf, simulatedProvisioning } from './openshift/simulated.ts';

export function replacementObservationOf(
  cluster: EtcdModel,
  now: Date,
  node?: string,
): ReplacementObservation {
  const observation = { ...etcdObservationOf(cluster, now), isRescue: false };
  const master = observation.masters.find(({ name }) =>
    node === undefined ? cluster.nodes[name]?.blank : name === node,
  );
  if (!master) return observation;
  const { name } = master;
  const uid = nodeIn(cluster, name).blank?.hasNode !== false && valueOf(master.node)?.uid;
  const old = {
    name,
    entry: { address: etcdMasterIn(cluster, name).address },
    nodeUid: known({ ...(uid && { uid }) }, master.node.source),
  };
  if (!etcdMasterIn(cluster, name).ssh)
    master.host = unknown('No route to host', master.host.source, 'NodeUnreachable');
  if (!nodeIn(cluster, name).kubeletActive)
    master.kubelet = known({ authenticates: false, detail: 'its Lease has expired' }, master.kubelet.source);
  return {
    ...observation,
    old,
    join: joinObservationOf(cluster, name),
    provision: provisionObservationOf(observation, cluster),
  };
}

/** With `--with`, the blank machine is at that address, and the old one is off. */
function withMachineAt(
  observation: ReplacementObservation,
  address: string | undefined,
): ReplacementObservation {
  const candidate = valueOf(observation.join?.candidate);
  const old = observation.masters.find(({ name }) => name === observation.old?.name);
  if (address && old && candidate && 'entry' in candidate) {
    candidate.entry = { address };
    old.host = unknown('No route to host', old.host.source, 'NodeUnreachable');
  }
  return observation;
}

function joinObservationOf(cluster: EtcdModel, name: string): JoinObservation {
  const node = Object.keys(cluster.nodes).find((other) => other !== name && serving(cluster, other)) ?? name;
  const { address, ssh } = etcdMasterIn(cluster, name);
  const shared = ['ca.crt', 'ca.key', 'etcd/ca.crt', 'etcd/ca.key', 'sa.key'].map(
    (file) => `/etc/kubernetes/pki/${file}`,
  );
  const machine = {
    ...blankMachine(name, address),
    state: nodeIn(cluster, name).blank ? [] : ['/etc/kubernetes/kubelet.conf exists'],
  };
  const source = 'inspect-machine.sh';
  return {
    source: known(
      {
        node,
        settings: defaultSettings(etcdMasterIn(cluster, node).address),
        shared,
        sha256: 'f1'.repeat(32),
        isTainted: true,
      },
      'export-files.sh',
    ),
    candidate: ssh
      ? known({ name, entry: { address }, machine, isNameTaken: false, inbound: {} }, source)
      : unknown('No route to host', source),
  };
}

/** The model's masters keep their names and addresses, unless a ControlPlaneMachineSet replaces one. */
export function simulatedReplacement(
  load: () => EtcdModel,
  clock: () => Date,
): ReplacementActivities & NewMachineActivities {
  return {
    ...simulatedProvisioning(load, clock),
    inspectReplacement: async ({ node, replace }) =>
      withMachineAt(replacementObservationOf(load(), clock(), node), replace?.with),
    async removeMaster({ pins: { target } }) {
      const cluster = load();
      const { blank } = nodeIn(cluster, target.node);
      if (!blank?.hasNode) return unchanged(`${target.node} was already removed.`);
      blank.hasNode = false;
      cluster.model.members = cluster.model.members.filter(({ id }) => id !== target.member?.id);
      return change(cluster, `remove ${target.node}`, `Removed the member and the Node of ${target.node}.`);
    },
    recordMaster: async ({ pins: params }) => unchanged(`cpr already reaches ${params.machine.name}.`),
    copySharedFiles: async ({ pins: params }) => setFiles(load(), params.machine.name, true),
    removeInstalledFiles: async ({ pins: params }) => setFiles(load(), params.machine.name, false),
    joinMaster: async ({ pins: params }) => startBlankMaster(load(), params.machine.name),
    rollBackJoin: async ({ pins: { machine } }) =>
      nodeIn(load(), machine.name).blank
        ? unchanged(`${machine.name} has no member.`)
        : { ...unchanged(`${machine.name} stays a master.`), kept: true },
    async verifyNewMaster({ pins: { machine } }) {
      if (!serving(load(), machine.name)) throw failure('NotYetHealthy', `${machine.name} has no voter`);
      const proof = `${machine.name} has a voter`;
      return { ...unchanged(`Verified: ${proof}`), proofs: [proof] };
    },
    awaitOldMachine: async () => 'returned',
    fenceOldMachine: async () => unchanged('The old machine has no control plane.'),
  };
}

export function setFiles(cluster: EtcdModel, node: string, hasFiles: boolean) {
  const { blank } = nodeIn(cluster, node);
  if (!blank || blank.hasFiles === hasFiles) return unchanged('Nothing was left to do.');
  blank.hasFiles = hasFiles;
  return change(
    cluster,
    `${hasFiles ? 'install' : 'remove'} files on ${node}`,
    `${hasFiles ? 'Installed' : 'Removed'} the files on ${node}.`,
  );
}

export function startBlankMaster(cluster: EtcdModel, name: string) {
  const [node, master] = [nodeIn(cluster, name), etcdMasterIn(cluster, name)];
  if (!node.blank) return unchanged(`${name} is already a master.`);
  if (!node.blank.hasFiles)
    throw failure('PreconditionFailed', "this run has not copied the cluster's files");
  const id = `a${String(cluster.model.nextId++).padStart(15, '0')}`;
  cluster.model.members.push({ id, name, address: master.address, learner: false, started: true });
  Object.assign(master, { memberId: id, data: 'sound', stopped: false, ready: true, kubelet: 'well' });
  Object.assign(node, { kubeletActive: true, apiServerHealthy: true });
  delete node.blank;
  return change(cluster, `start ${name}`, `${name} is now a master.`);
}
