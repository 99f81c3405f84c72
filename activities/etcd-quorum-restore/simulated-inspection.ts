import { defaultDataDirectory } from '../../domain/cluster/etcd/names.ts';
import { canQuarantineBeside, quarantineDirectory } from '../../domain/cluster/etcd/quarantine.ts';
import { known, unknown } from '../../domain/cluster/reading.ts';
import {
  type Contents,
  type Directory,
  type EtcdNodeState,
  type Inspection,
} from '../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import { etcdObservationOf } from '../simulator/etcd/observe.ts';
import { hasQuorum, serving } from '../simulator/etcd/operator.ts';
import { etcdMasterIn, type EtcdModel, type SimulatedMaster } from '../simulator/etcd/state.ts';
import { etcdMaster, knownValue } from '../simulator/observations/etcd.ts';

/** For a model that was not broken with `injectFault`. */
const lastWrite = '2026-11-22T08:00:00.000Z';
const revision = 80_044;
const bytes = 110_000_000;

/** The simulated etcd state on each master. A master without SSH and with etcd stopped counts as powered off. */
export function inspectionOf(cluster: EtcdModel, at: Date): Inspection {
  const masters = Object.entries(cluster.model.masters).map(([name, { ssh }]) => {
    const source = `${name}: survey-etcd.sh`;
    const unreachable = unknown(
      `${name} is unreachable via ssh: No route to host`,
      source,
      'NodeUnreachable',
      { reason: 'NoResponse' },
    );
    return { name, seen: ssh ? known(nodeStateOf(cluster, name, at), source) : unreachable };
  });
  return {
    cluster: cluster.name,
    at: at.toISOString(),
    masters,
    apiReads: cluster.apiReachable && hasQuorum(cluster),
  };
}

function nodeStateOf(cluster: EtcdModel, name: string, at: Date): EtcdNodeState {
  const { clusterId, masters } = cluster.model;
  const master = etcdMasterIn(cluster, name);
  const listening = serving(cluster, name) !== undefined;
  const kubelet = cluster.nodes[name];
  const host = knownValue(etcdMaster(etcdObservationOf(cluster, at), name).host);
  const quarantineBeside = canQuarantineBeside(host) ? [name] : [];
  const quarantined = Object.entries(master.quarantine).map(
    ([runId, data]) => [`${quarantineDirectory({ runId, quarantineBeside }, name)}/member`, data] as const,
  );
  return {
    bootedAt: cluster.model.lastWriteAt ?? lastWrite,
    kubeletRuns: kubelet?.kubeletActive !== false,
    ...(kubelet?.hangs && { stalled: kubelet.hangs }),
    ...(kubelet?.certificate === 'missing' && { unauthenticated: true }),
    unmounted: false,
    listening,
    hasApiServer: true,
    installed: true,
    manifest: master.stopped ? 'missing' : 'in-place',
    run: 'open',
    restoredAt: 0,
    ...(listening && {
      answer: {
        clusterId,
        hasLeader: hasQuorum(cluster),
        revision: revision - master.behind,
        bytes,
        ...alarmsOf(cluster.model),
      },
    }),
    peers: Object.entries(masters).map(([node, { address }]) => ({
      node,
      host: address,
      port: serving(cluster, node) ? 'open' : 'silent',
    })),
    directories: [[`${defaultDataDirectory}/member`, master.data] as const, ...quarantined].flatMap(
      ([path, data]) => directoryOf(cluster, { ...master, data }, path),
    ),
    snapshots: [],
    host,
  };
}

function alarmsOf({ alarms }: EtcdModel['model']): Contents {
  return alarms ? { alarms: [alarms] } : {};
}

function directoryOf(
  { model }: EtcdModel,
  { data, memberId, behind }: SimulatedMaster,
  path: string,
): Directory[] {
  if (data !== 'sound') return data === 'corrupt' ? [{ path, bytes }] : [];
  const index = 90_120 - behind;
  const members = model.members.map(({ id, address }) => ({ id, host: address }));
  const log = { clusterId: model.clusterId, memberId, term: 7, index, commit: index };
  return [
    {
      path,
      bytes,
      log,
      database: { revision: revision - behind, members, removed: [] },
      until: model.lastWriteAt ?? lastWrite,
      contents: alarmsOf(model),
    },
  ];
}
