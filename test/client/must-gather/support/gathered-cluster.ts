import { stringify } from 'yaml';
import { components } from '../../../../domain/cluster/host/programs.ts';
import type { Files } from './archives.ts';

/** A small healthy cluster in the objects and logs of a must-gather. Tests modify it, then write its files. */

const AT_MS = Date.parse('2025-03-04T10:00:00Z');
export const nodeNames = ['m0', 'm1', 'm2'];

export function ago(minutes: number): string {
  return new Date(AT_MS - minutes * 60_000).toISOString().replace('.000', '');
}

// oxlint-disable-next-line typescript/no-explicit-any -- tests modify arbitrary fields of these objects
type Fields = Record<string, any>;

export function condition(type: string, status: string, minutes = 600, message = ''): Fields {
  return { type, status, message, lastTransitionTime: ago(minutes), lastHeartbeatTime: ago(2) };
}

function podOf(component: string, node: string): Fields {
  const name = `${component === 'kube-scheduler' ? 'openshift-' : ''}${component}-${node}`;
  return {
    kind: 'Pod',
    metadata: { name, namespace: `openshift-${component}` },
    spec: { nodeName: node },
    status: {
      conditions: [condition('Ready', 'True')],
      containerStatuses: [{ name: component, restartCount: 0, state: { running: { startedAt: ago(600) } } }],
    },
  };
}

const header = (id: number) => ({ cluster_id: 1, member_id: id, revision: 9, raft_term: 2 });

export function gatheredCluster(names = nodeNames) {
  const nodes: Fields[] = names.map((name, index) => ({
    kind: 'Node',
    metadata: { name, labels: { 'node-role.kubernetes.io/master': '' } },
    status: {
      addresses: [{ type: 'InternalIP', address: `192.0.2.${index + 1}` }],
      conditions: [condition('Ready', 'True')],
    },
  }));
  const pods = names.flatMap((node) => components.map((component) => podOf(component, node)));
  const operators = new Map<string, Fields[]>([['etcd', []]]);
  const members = names.map((name, index) => ({
    ID: index + 10,
    name,
    peerURLs: [`https://192.0.2.${index + 1}:2380`],
    clientURLs: [`https://192.0.2.${index + 1}:2379`],
  }));
  const extra = new Map<string, string>();
  const pod = (component: string, node: string) =>
    pods.find(({ metadata }) => metadata.name.endsWith(`${component}-${node}`))!;
  const list = (path: string, items: Fields[]) =>
    extra.set(`${path}.yaml`, stringify({ kind: 'List', items }, { aliasDuplicateObjects: false }));
  const log = (component: string, node: string, lines: string[], instance = 'current') => {
    const { name, namespace } = pod(component, node).metadata;
    extra.set(
      `namespaces/${namespace}/pods/${name}/${component}/${component}/logs/${instance}.log`,
      lines.join('\n'),
    );
  };
  const crash = (component: string, node: string, message: string) => {
    const lastState = { terminated: { exitCode: 1, reason: 'Error', finishedAt: ago(2), message } };
    const containerStatuses = [
      { name: component, restartCount: 12, state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState },
    ];
    pod(component, node).status = { conditions: [condition('Ready', 'False')], containerStatuses };
  };
  function files(): Files {
    list('cluster-scoped-resources/core/nodes', nodes);
    list('namespaces/openshift-etcd/core/pods', pods);
    const settled = [
      condition('Available', 'True'),
      condition('Degraded', 'False'),
      condition('Progressing', 'False'),
    ];
    list(
      'cluster-scoped-resources/config.openshift.io/clusteroperators',
      [...operators].map(([name, own]) => ({
        kind: 'ClusterOperator',
        metadata: { name },
        status: { conditions: [...own, ...settled] },
      })),
    );
    const status = {
      version: '3.5.9',
      dbSize: 1e6,
      dbSizeInUse: 1e6,
      leader: 10,
      raftIndex: 9,
      raftTerm: 2,
      raftAppliedIndex: 9,
    };
    const statuses = members
      .slice(0, names.length)
      .map(({ ID, clientURLs }) => ({ Endpoint: clientURLs[0], Status: { header: header(ID), ...status } }));
    return [
      ['timestamp', '2025-03-04 11:00:00.1 +0100 CET m=+0.1\n'],
      ['etcd_info/member_list.json', JSON.stringify({ header: header(10), members })],
      ['etcd_info/endpoint_status.json', JSON.stringify(statuses)],
      ...extra,
    ];
  }
  return { nodes, operators, members, extra, pod, list, log, crash, files };
}

export type GatheredCluster = ReturnType<typeof gatheredCluster>;

/** One line a minute, ending `endMinutes` before the collection, with the prefix of `oc logs --timestamps`. */
export function repeated(text: string, endMinutes = 0): string[] {
  return [4, 3, 2, 1, 0].map((minutes) => `${ago(minutes + endMinutes)} ${text}`);
}
