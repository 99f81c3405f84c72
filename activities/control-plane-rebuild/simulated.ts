import { known } from '../../domain/cluster/reading.ts';
import { onPlatform } from '../../domain/platform/index.ts';
import type { RebuildObservation } from '../../domain/runbooks/control-plane-rebuild/observation.ts';
import { failure } from '../common/failure.ts';
import { setFiles, startBlankMaster } from '../master-replacement/simulated.ts';
import type { EtcdModel } from '../simulator/etcd/state.ts';
import { change, unchanged } from '../simulator/kubelet/actions.ts';
import { blankMachine, defaultSettings } from '../simulator/observations/new-machine.ts';
import { nodeIn } from '../simulator/state.ts';
import type { RebuildActivities } from './activities.ts';

/** The model has a backup only if every master is blank. Its API server certificate has expired. */
export function rebuildObservationOf(cluster: EtcdModel, now: Date): RebuildObservation {
  const common = { ...onPlatform(cluster), cluster: cluster.name, at: now.toISOString() };
  const members = Object.entries(cluster.model.masters).map(([name, { address }]) => ({ name, address }));
  if (members.some(({ name }) => !cluster.nodes[name]?.blank)) return { ...common, masters: [] };
  const { name, address } = members[0]!;
  const time = '2020-01-01T06:00:00.000Z';
  return {
    ...common,
    masters: [
      { name, entry: { address }, machine: known(blankMachine(name, address), 'inspect-machine.sh') },
    ],
    backup: {
      name: 'backup.tar.age',
      time,
      snapshot: { sha256: '5e'.repeat(32), bytes: 110_000_160 },
      filesSha256: 'f1'.repeat(32),
      node: name,
      settings: defaultSettings(address),
      members,
      expiry: { apiserver: time },
      externalCas: [],
    },
  };
}

export function simulatedRebuild(load: () => EtcdModel, clock: () => Date): RebuildActivities {
  function set(node: string, what: 'hasData' | 'isRenewed', value: boolean, effect: string) {
    const { blank } = nodeIn(load(), node);
    if (!blank || (blank[what] ?? false) === value) return unchanged('Nothing was left to do.');
    blank[what] = value;
    return change(load(), `${effect} on ${node}`, `${node}: ${effect}`);
  }
  return {
    inspectRebuild: async () => rebuildObservationOf(load(), clock()),
    restoreBackupData: async ({ pins: params }) =>
      set(params.machine.name, 'hasData', true, 'restored the data'),
    deleteRestoredData: async ({ pins: params }) =>
      set(params.machine.name, 'hasData', false, 'deleted the data'),
    restoreBackupFiles: async ({ pins: params }) => setFiles(load(), params.machine.name, true),
    renewRestoredCertificates: async ({ pins: params }) =>
      set(params.machine.name, 'isRenewed', true, 'renewed the certificates'),
    async startRebuiltMaster({ pins: { machine } }) {
      const cluster = load();
      const { blank } = nodeIn(cluster, machine.name);
      if (blank && !blank.hasData) throw failure('PreconditionFailed', 'this run has not restored the data');
      if (blank) cluster.model.members = [];
      return startBlankMaster(cluster, machine.name);
    },
  };
}
