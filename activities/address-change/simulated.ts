import { peerUrl } from '../../domain/cluster/etcd/addresses.ts';
import { dayMs } from '../../domain/cluster/host/kubeadm-certificates.ts';
import { components } from '../../domain/cluster/host/programs.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { known, valueOf } from '../../domain/cluster/reading.ts';
import { withKubeadmPki } from '../control-plane-certificates/simulated.ts';
import { etcdMasterIn, type EtcdModel, requireEtcd } from '../simulator/etcd/state.ts';
import { change, unchanged } from '../simulator/kubelet/actions.ts';
import { nodeIn, type SimulatedCluster, type SimulatedScripts } from '../simulator/state.ts';

/** Makes this a kubeadm cluster in which one master has a new address. */
export function moveMaster(cluster: EtcdModel, node: string, now = new Date()): void {
  const endsMs = now.getTime() + 200 * dayMs;
  withKubeadmPki(cluster, endsMs, endsMs);
  const master = etcdMasterIn(cluster, node);
  const to = master.address.replace(/\d+$/, (last) => String(Number(last) + 10));
  nodeIn(cluster, node).moved = { from: master.address, to, done: [] };
  master.address = to;
}

export function describeMovedMasters({ masters }: Observation, cluster: SimulatedCluster): void {
  for (const master of masters) {
    const [{ moved }, host] = [nodeIn(cluster, master.name), valueOf(master.host)];
    if (!moved || !host) continue;
    const { from, to, done } = moved;
    master.address = to;
    host.peerUrls = [peerUrl(done.includes('files') ? to : from)];
    if (done.includes('files')) continue;
    for (const connection of masters.flatMap((other) => valueOf(other.host)?.connections ?? []))
      if (connection.to === master.name)
        connection.failure = { kind: 'unreachable', error: 'No route to host' };
    master.apiServer = known({ healthy: false, detail: 'connection refused' }, master.apiServer.source);
    const manifestDirectory = '/etc/kubernetes/manifests';
    const settings = {
      image: 'etcd',
      flags: [],
      paths: [],
      bindAddresses: [from],
      etcdServers: [],
      probes: [],
    };
    host.configuration = {
      addresses: [to],
      interfaces: [{ name: 'eth0', address: to, prefixLength: 24 }],
      kubelet: {},
      runtime: {},
      missingState: [],
      hasState: true,
      manifestDirectory,
      manifests: components.map((component) => {
        const path = `${manifestDirectory}/${component}.yaml`;
        return component === 'etcd' ? { path, component, settings } : { path, component };
      }),
    };
  }
}

/** `use` gets the new address, or the old one in a rollback. */
function script(
  what: string,
  use?: (cluster: EtcdModel, node: string, address: string) => void,
): SimulatedScripts[string] {
  return (cluster, { node, mode }) => {
    const { moved } = nodeIn(cluster, node);
    const isRun = mode === 'run';
    if (!moved || moved.done.includes(what) === isRun) return unchanged('Nothing was left to do.');
    moved.done = isRun ? [...moved.done, what] : moved.done.filter((one) => one !== what);
    const address = isRun ? moved.to : moved.from;
    use?.(requireEtcd(cluster), node, address);
    return change(cluster, `${mode} ${what} ${node}`, `${node}: changed the ${what} to ${address}`);
  };
}

export const addressChangeScripts: SimulatedScripts = {
  'change-address.sh': script('files', (cluster, node, address) => {
    const master = etcdMasterIn(cluster, node);
    Object.assign(master, { secrets: address, inAllCerts: address });
    cluster.model.revisions[master.revision]![node] = address;
  }),
  'update-peer-url.sh': script('peer URL', ({ model }, node, address) => {
    model.members.find(({ name }) => name === node)!.address = address;
  }),
  'update-config-maps.sh': script('ConfigMaps'),
};
