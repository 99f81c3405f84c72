import { valueOf } from '../domain/cluster/reading.ts';
import type { Finding } from '../domain/diagnosis/finding.ts';
import { platformOf } from '../domain/platform/index.ts';
import type { GatheredObservation } from './gathered-observation.ts';

/** Information that a diagnosis needs but the must-gather lacks. Listed most useful first. */
export interface Gap {
  /** For example, `whether the masters are Ready`. */
  what: string;
  /** The command that provides the information. */
  ask: string;
}

export function gapsIn({ observation, etcd }: GatheredObservation, findings: Finding[]): Gap[] {
  const { masters, platform, installation } = observation;
  if (installation?.mismatch) return [];
  const { hasOperators, layout } = platformOf(observation);
  const first = masters[0]?.name ?? '<master>';
  const login = layout.sshUser === undefined ? '' : `${layout.sshUser}@`;
  const members = [...masters.map(({ member }) => member), ...(etcd?.masters ?? []).map(({ view }) => view)];
  const unexplained = findings.flatMap(({ node, cause, severity }) =>
    cause || severity === 'info' ? [] : node,
  );
  const notReporting = masters.filter(
    ({ name, node, kubelet, kubeletLog }) =>
      unexplained.includes(name) &&
      valueOf(node)?.ready === 'Unknown' &&
      !kubelet.known &&
      !kubeletLog?.known,
  );
  const isAboutEtcd = findings.some(({ code }) => code.startsWith('Etcd'));
  const gaps: (Gap | false)[] = [
    !platform.clusterOperators.known && {
      what: 'the status of the cluster operators',
      ask: 'oc adm must-gather',
    },
    (masters.length === 0 || masters.some(({ node }) => !node.known)) && {
      what: 'whether the masters are Ready',
      ask: hasOperators ? 'oc adm inspect nodes' : 'kubectl get nodes -o wide',
    },
    !installation?.externalEtcd &&
      !members.some((view) => view?.members.known) && {
        what: 'the status of the etcd members',
        ask: hasOperators
          ? `oc rsh -n ${layout.etcdNamespace} etcd-${first} etcdctl endpoint status --cluster -w table`
          : `ssh ${first} sudo crictl ps -a --name etcd`,
      },
    ...notReporting.map(({ name }) => ({
      what: `why the kubelet on ${name} is not reporting`,
      ask: `ssh ${login}${name} sudo journalctl -u kubelet --since -1h`,
    })),
    isAboutEtcd &&
      hasOperators && {
        what: 'the performance of the etcd disks',
        ask: 'oc adm must-gather -- gather_metrics',
      },
  ];
  return gaps.filter((gap) => gap !== false);
}
