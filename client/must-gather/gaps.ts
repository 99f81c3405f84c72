import { valueOf } from '../../domain/cluster/reading.ts';
import type { Finding } from '../../domain/diagnosis/finding.ts';
import { platformOf } from '../../domain/platform/index.ts';
import type { Platform } from '../../domain/platform/platform.ts';
import type { GatheredObservation } from './gathered-observation.ts';

/** Information that a diagnosis needs but the must-gather lacks. Listed most useful first. */
export interface Gap {
  /** For example, `whether the masters are Ready`. */
  what: string;
  /** The command that provides the information. */
  ask: string;
}

export function gapsIn({ observation, etcd }: GatheredObservation, findings: Finding[]): Gap[] {
  const { masters, platform, installation: { mismatch, externalEtcd } = {} } = observation;
  if (mismatch) return [];
  const ask = commandsOn(platformOf(observation), masters[0]?.name);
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
      ask: ask.nodes,
    },
    !externalEtcd &&
      !members.some((view) => view?.members.known) && {
        what: 'the status of the etcd members',
        ask: ask.members,
      },
    ...notReporting.map(({ name }) => ({
      what: `why the kubelet on ${name} is not reporting`,
      ask: `ssh ${ask.login}${name} sudo journalctl -u kubelet --since -1h`,
    })),
    isAboutEtcd && { what: 'the performance of the etcd disks', ask: ask.metrics },
  ];
  return gaps.filter((gap) => gap !== false);
}

function commandsOn({ advice, layout }: Platform, master = '<master>') {
  return {
    login: layout.sshUser === undefined ? '' : `${layout.sshUser}@`,
    ...advice.gatherCommands(master),
  };
}
