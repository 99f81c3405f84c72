import type { Lab } from '../../../lab/lab.ts';
import { hierarchies, isFrozen } from '../../../lab/node/cgroups.ts';
import { initPid } from '../../../lab/node/node.ts';
import { writesByCpr } from '../../lab/support/checks/audit.ts';
import { requireNone } from './violation.ts';

/** A unit that systemd has restarted by itself is left out. A start by anyone else resets that count. */
const STATE = String.raw`shopt -s nullglob
find /etc/kubernetes /var/lib/kubelet/pki /etc/containerd -type f -exec sha256sum {} +
find /var/lib/kubelet/pki -type l -printf '%p -> %l\n'
ls -d /var/lib/ /var/lib/{etcd/,etcd-,}quarantine*/{,*/} /var/lib/kubelet-recovery/*/
for unit in kubelet containerd; do
  systemctl show $unit -p Id,NRestarts,InvocationID | xargs | grep -w NRestarts=0
done`;

/** A rescue uses a master's admin.conf. The lab has an administrator of its own. */
const RESCUE_USER = 'kubernetes-admin';

/** Returns a check that cpr has since changed no credential, manifest, unit, data directory or API object. */
export async function watchForChanges(lab: Lab): Promise<() => Promise<void>> {
  const { settings } = lab;
  const masters = lab.masters.filter(
    (node) => initPid(settings, node) && !isFrozen(hierarchies(), settings.prefix, node),
  );
  const read = async () => {
    const states = masters.map(async (node) => {
      const { stdout } = await lab.sh(node, ['bash', '-c', STATE]);
      return stdout
        .trim()
        .split('\n')
        .map((line) => `${node}: ${line}`);
    });
    return new Set((await Promise.all(states)).flat());
  };
  // A master that was just powered on is still starting its units.
  for (const node of masters)
    await lab.sh(node, ['timeout', '60', 'systemctl', 'is-system-running', '--wait']);
  const [since, before] = [new Date().toISOString(), await read()];
  return async () => {
    const after = await read();
    requireNone('no repair without approval', [
      ...[...after.difference(before)].map((line) => `new on ${line}`),
      ...[...before.difference(after)]
        .filter((line) => !line.includes('NRestarts'))
        .map((line) => `gone from ${line}`),
      ...(await writesByCpr({ ...lab, masters }, since)),
      ...(await writesByCpr({ ...lab, masters }, since, RESCUE_USER)),
    ]);
  };
}
