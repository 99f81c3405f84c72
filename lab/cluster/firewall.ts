import type { Lab } from '../handle.ts';

/** The TCP ports in "Network connectivity requirements" of OpenShift's installation guide. */
const OPEN_PORTS = ['1936', '2379:2380', '6443', '9000:9999', '10250:10259', '22623', '30000:32767'];

/**
 * Drops connections from other nodes to all other TCP ports of a master. The rules are in the master's network
 * namespace, which survives its reboots. They accept nothing, so the rules that a fault appends still apply.
 */
export async function closeUndocumentedPorts(lab: Lab): Promise<void> {
  const rules = [
    '*filter',
    ':LAB-FIREWALL - [0:0]',
    `-A INPUT -i eth0 ! -s ${lab.settings.subnet}.1 -p tcp --syn -j LAB-FIREWALL`,
    ...OPEN_PORTS.map((ports) => `-A LAB-FIREWALL -p tcp --dport ${ports} -j RETURN`),
    '-A LAB-FIREWALL -j DROP',
    'COMMIT\n',
  ];
  for (const master of lab.masters) {
    const { code, stderr } = await lab.sh(master, ['iptables-restore', '--noflush'], {
      input: rules.join('\n'),
    });
    if (code !== 0) throw new Error(`Cannot set up the firewall of ${master}: ${stderr.trim()}`);
  }
}
