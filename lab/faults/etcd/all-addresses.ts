import { during } from '../../../lib/progress.ts';
import { ETCD_SECRETS, MANIFESTS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import { addressOf } from '../../settings.ts';
import type { Fault } from '../fault.ts';
import { etcdContainer, isEtcdHealthy, untilAllEtcdHealthy } from '../shared/etcd-members.ts';
import { untilHealthy } from '../shared/node-health.ts';
import { switchOn } from '../shared/power.ts';
import { deleteSavedFiles, isSaved, restoreFiles, saveFiles } from '../shared/saved-files.ts';
import { otherAddress, rebootAs, restartPod } from './address-change.ts';

const NAME = 'all-addresses-changed';

/** Simulates a move to another subnet, or a DHCP server that lost its leases. */
export const allAddressesChanged: Fault = {
  name: NAME,
  sentence: 'All three masters were powered off and returned with new addresses, so no etcd member starts.',
  symptom:
    'etcd-ensure-env-vars fails on every master because the pod is configured for the old address; the API is down; SSH and name ' +
    'resolution use the new addresses.',
  heal: "Restore each master's original address and its member's files.",

  async break(lab, _node, { progress, signal }) {
    for (const master of lab.masters) {
      const old = addressOf(lab.settings, master);
      if (lab.address(master) !== old) continue;
      await saveFiles(lab, NAME, master, [`${MANIFESTS}/etcd-pod.yaml`, ETCD_SECRETS]);
      await rebootAs(lab, master, { progress, signal, downMs: 0, to: otherAddress(old) });
    }
    const text = 'etcd is down on every master';
    await showWaiting(progress, text, () => noneRuns(lab), { withinMs: 5 * 60_000, signal, usually: '30 s' });
  },

  async healByForce(lab, _node, { progress, signal }) {
    const since = new Date();
    for (const master of lab.masters) {
      // An interrupted `lab break` may have left the master powered off.
      await switchOn(lab, master);
      const old = addressOf(lab.settings, master);
      if (lab.address(master) !== old) await rebootAs(lab, master, { progress, signal, downMs: 0, to: old });
    }
    const restore = async () => {
      for (const master of lab.masters) {
        const isBroken = isSaved(lab, NAME, master) && !(await isEtcdHealthy(lab, master));
        if (isBroken) await restoreFiles(lab, NAME, master);
      }
      await untilAllEtcdHealthy(lab, signal);
    };
    await during(progress, 'etcd healthy on every master', restore, { usually: '30 s' });
    for (const master of lab.masters) {
      await untilHealthy(lab, master, since, { progress, signal });
      deleteSavedFiles(lab, NAME, master);
    }
  },
};

/** A kubelet that starts while the API is up may give its pod the old address again: see `restartPod`. */
async function noneRuns(lab: Lab): Promise<true | string> {
  const running: string[] = [];
  for (const master of lab.masters) {
    if (!(await etcdContainer(lab, master))) continue;
    running.push(master);
    await restartPod(lab, master);
  }
  return running.length === 0 || `etcd is running on ${running.join(', ')}`;
}
