import { hostAndPort } from '../../domain/cluster/host/new-machine.ts';
import { known, valueOf } from '../../domain/cluster/reading.ts';
import type { ReplaceChoices } from '../../domain/run/choices/replace.ts';
import type { JoinObservation, OldMaster } from '../../domain/runbooks/master-replacement/observation.ts';
import { readingOf } from '../cluster/control-plane/readings.ts';
import { readAllMembers } from '../cluster/etcd/observe/read-members.ts';
import { accessTo } from '../cluster/new-machine/access.ts';
import { inspectNewMachine, probePorts } from '../cluster/new-machine/inspect.ts';
import { authoritiesOf } from '../cluster/new-machine/settings.ts';
import type { ClusterRegistry } from '../common/cluster-registry.ts';
import { messageOf } from '../common/failure.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { isNotFound } from '../connections/api/kubernetes-errors.ts';
import type { NodeObject } from '../connections/objects/objects.ts';
import { readNode } from '../connections/objects/reads.ts';
import { findCandidate } from './candidate.ts';
import { exportFiles, parseSource } from './source.ts';

const KUBELET_PORT = 10_250;

/** Reads a running master's settings, and checks the new machine against them. Only a person's request pulls images. */
export async function inspectJoin(
  registry: ClusterRegistry,
  access: ClusterAccess,
  old: Omit<OldMaster, 'nodeUid'>,
  choices: ReplaceChoices | undefined,
): Promise<{ join?: JoinObservation }> {
  if (access.cluster.nodeAccess === 'pod') return {};
  const read = await readingOf(readSource(access, old), 'export-files.sh');
  if (!read.known) return { join: { source: read, candidate: read } };
  const { files, memberPorts, ...source } = read.value;
  const { settings } = source;
  const inspectCandidate = async () => {
    const authorities = authoritiesOf(files, settings);
    const probe = { ports: [settings.endpoint, ...memberPorts], authorities, mayPull: choices !== undefined };
    const found = await findCandidate(access, old, choices ?? {}, (entry) =>
      inspectNewMachine(accessTo(registry, access, old.name, entry), old.name, settings, probe),
    );
    if (!('machine' in found)) return found;
    // The new API server adds itself to the `kubernetes` Service, and then gets a share of all connections from pods.
    const ports = [settings.ports.api, settings.ports.client, settings.ports.peer, KUBELET_PORT].map((port) =>
      hostAndPort(found.machine.sourceAddress, port),
    );
    const [inbound, namesake] = await Promise.all([
      probePorts(access, source.node, { ports, authorities }),
      found.name === old.name ? undefined : findNode(access, found.name),
    ]);
    return { ...found, inbound, isNameTaken: namesake !== undefined };
  };
  return {
    join: {
      source: known(source, read.source),
      candidate: await readingOf(inspectCandidate(), 'inspect-machine.sh'),
    },
  };
}

/** Takes the first master that works, in the order of their names, so that the plan stays the same. */
async function readSource(access: ClusterAccess, old: Omit<OldMaster, 'nodeUid'>) {
  const errors: string[] = [];
  for (const node of Object.keys(access.cluster.masters)
    .filter((name) => name !== old.name)
    .toSorted()) {
    try {
      const [values, object, [own]] = await Promise.all([
        exportFiles(access, node, 'settings'),
        findNode(access, node),
        readAllMembers(access, { survivors: [{ node }], runId: 'observe' }),
      ]);
      const isOther = (name: string) => name !== old.name && Object.hasOwn(access.cluster.masters, name);
      const memberPorts = (valueOf(own?.view.members) ?? [])
        .filter(({ name }) => isOther(name))
        .flatMap(({ peerUrls, clientUrls }) => peerUrls.concat(clientUrls))
        .map((url) => new URL(url).host);
      const isTainted =
        !object ||
        (object.spec?.taints ?? []).some(({ key }) => key === 'node-role.kubernetes.io/control-plane');
      return { ...(await parseSource(values)), node, memberPorts, isTainted };
    } catch (error) {
      errors.push(messageOf(error));
    }
  }
  throw new Error(errors.join('; ') || 'there is no other master');
}

export function findNode(access: ClusterAccess, name: string): Promise<NodeObject | undefined> {
  return withApi(access, (api) =>
    readNode(api, name).catch((error: unknown): undefined => {
      if (!isNotFound(error)) throw error;
    }),
  );
}
