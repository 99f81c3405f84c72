import { MANIFESTS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { during } from '../../host/progress.ts';
import { showWaiting } from '../../host/wait.ts';
import { addressOf } from '../../settings.ts';
import type { Fault, FaultOptions } from '../fault.ts';
import { on } from '../shared/node-health.ts';
import { startRollout } from '../shared/rollout.ts';
import { changeAddress, etcdAddressChange } from './address-change.ts';

/** Too short for the operator to detect: its member cache still has three healthy members when the node returns. */
const UNNOTICED_MS = 5_000;

/** The `main` operator repairs this automatically within minutes, and a recovery must detect that. */
export const etcdAddressChangeFast: Fault = {
  name: 'etcd-address-change-fast',
  sentence:
    'The node returned with a new address within seconds, before the etcd operator detected the outage.',
  symptom:
    'Initially the same as etcd-address-change; on platform main the operator may replace the member automatically within minutes.',
  heal: etcdAddressChange.heal,
  break: (lab, node, options) => changeAddress(lab, node, { ...options, downMs: UNNOTICED_MS }),
  healByForce,
};

/** Deadlock: certificate renewal and member removal wait for a rollout, which waits for the member. */
export const etcdAddressChangeMidRollout: Fault = {
  name: 'etcd-address-change-mid-roll-out',
  sentence:
    "The node's address changed during a revision rollout, and its certificates still have the old address.",
  symptom:
    'The pod is configured for the new address, but the certificates in etcd-all-certs have the old address; the operator skips ' +
    'certificate renewal and member removal "due to revision in progress", and the rollout never completes.',
  heal: etcdAddressChange.heal,

  async break(lab, node, options) {
    const { progress, signal } = options;
    if (lab.platform !== 'main')
      throw new Error('This fault requires platform main. Start the lab with --platform main.');
    if (lab.address(node) === addressOf(lab.settings, node)) {
      const text = 'rollout in progress';
      await during(progress, text, () => startRollout(lab, node, signal), { usually: '30 s' });
    }
    await changeAddress(lab, node, { ...options, downMs: UNNOTICED_MS });
    const text = `${node}: etcd pod configured for the new address`;
    const isConfigured = async () =>
      (await on(lab, node, 'cat', `${MANIFESTS}/etcd-pod.yaml`)).includes(`"${lab.address(node)}"`) ||
      'not yet';
    await showWaiting(progress, text, isConfigured, { withinMs: 10 * 60_000, signal, usually: '3 min' });
  },
  healByForce,
};

function healByForce(lab: Lab, node: string, options: FaultOptions): Promise<void> {
  return etcdAddressChange.healByForce(lab, node, options);
}
