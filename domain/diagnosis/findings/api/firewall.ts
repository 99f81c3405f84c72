import { type BlockedPort, controlPlanePorts, type PortRole } from '../../../cluster/host/host.ts';
import type { MasterObservation } from '../../../cluster/observation.ts';
import { evidenceFrom, valueOf } from '../../../cluster/reading.ts';
import { listOf } from '../../../text.ts';
import { onEachMaster } from '../../definition.ts';

export function roleOf(port: number, { host }: MasterObservation): PortRole | undefined {
  return (valueOf(host)?.ports ?? controlPlanePorts)[port];
}

/** A single master needs only its API server to be open to others, and has no use for etcd's peer port. */
function closedPorts(master: MasterObservation, hasPeers: boolean): BlockedPort[] {
  return (valueOf(master.host)?.blockedPorts ?? []).filter(({ port, isLocal }) => {
    const role = roleOf(port, master);
    return role === 'etcd peer' ? hasPeers : isLocal || role === 'API server';
  });
}

/** If the firewall closes etcd's client port, the member fails its health check although it may be working. */
export function isEtcdBehindFirewall(master: MasterObservation): boolean {
  return closedPorts(master, false).some(({ port }) => roleOf(port, master) === 'etcd client');
}

export const closedByFirewall = onEachMaster(({ master }, { masters }) => {
  const closed = closedPorts(master, masters.length > 1);
  if (closed.length === 0) return undefined;
  const which = listOf(closed.map(({ port }) => `${port} (${roleOf(port, master)})`));
  const isInside = closed.some(({ port, isLocal }) => isLocal || roleOf(port, master) === 'etcd peer');
  const direction = isInside ? 'to the control plane itself' : 'to all other machines and to pods';
  const rules = new Set(closed.map(({ rule }) => `iptables ${rule}`));
  return {
    severity: 'critical',
    headline: `the firewall on ${master.name} blocks the control plane`,
    sentence: `the firewall on ${master.name} closes port ${which} ${direction}`,
    evidence: [],
    errors: evidenceFrom(`ssh ${master.name}: iptables -S`, [...rules]),
    fix: 'Open it to the networks that need it, in the tool that manages the rules, such as ufw. These commands open it to all networks until the next reboot.',
    commands: closed.map(({ port }) => `sudo iptables -I INPUT -p tcp --dport ${port} -j ACCEPT`),
    ...(!isInside && { doesNotExplain: ['EtcdMemberUnhealthy', 'EtcdNoLeader', 'ApiServerUnhealthy'] }),
  };
});
