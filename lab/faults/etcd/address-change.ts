import { during } from '../../../lib/progress.ts';
import { sleep } from '../../../lib/wait.ts';
import { internalAddresses, type NodeObject, type PodObject } from '../../cluster/api/objects.ts';
import { ETCD_SECRETS, MANIFESTS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import { waitForSsh } from '../../node/ssh.ts';
import { addressOf } from '../../settings.ts';
import type { Fault, FaultOptions } from '../fault.ts';
import {
  etcdContainer,
  isEtcdHealthy,
  membersWithout,
  peerUrlOf,
  survivorOf,
  untilAllEtcdHealthy,
  untilEtcdHealthy,
} from '../shared/etcd-members.ts';
import { rejoin } from '../shared/etcd-rejoin.ts';
import { crictl, on, untilHealthy } from '../shared/node-health.ts';
import { moveNode, powerOff, switchOn } from '../shared/power.ts';
import { startRollout } from '../shared/rollout.ts';
import { deleteSavedFiles, isSaved, restoreFiles, saveFiles } from '../shared/saved-files.ts';

const NAME = 'etcd-address-change';
const HEAL =
  "Restore the node's original address and its member's files; replace the member if it was removed.";
/**
 * Long enough for the operator to detect the outage (30 to 90 s), so the quorum guard is blocking when the node
 * returns. After only a few seconds, the `main` operator would still count three members and recover automatically.
 */
const DOWN_MS = 100_000;

/** The operating procedure's scenario: a master returns with a new address, and its member keeps the old address. */
export const etcdAddressChange: Fault = {
  name: NAME,
  sentence:
    'The node was powered off and returned with a new address; its etcd member is still registered with the old address.',
  symptom:
    "The etcd pod's configured IP differs from the Node's InternalIP: etcd-ensure-env-vars fails, and etcd does not " +
    'start. Its peers list the old address; two of three members are healthy, and the API is available.',
  heal: HEAL,

  async break(lab, node, options) {
    await changeAddress(lab, node, { ...options, downMs: lab.platform === 'none' ? 0 : DOWN_MS });
  },
  healByForce,
};

/** Too short for the operator to detect: its member cache still has three healthy members when the node returns. */
const UNNOTICED_MS = 5_000;

/** The `main` operator repairs this automatically within minutes, and a recovery must detect that. */
export const etcdAddressChangeFast: Fault = {
  name: 'etcd-address-change-fast',
  sentence:
    'The node returned with a new address within seconds, before the etcd operator detected the outage.',
  symptom:
    'Initially the same as etcd-address-change; on platform main the operator may replace the member automatically within minutes.',
  heal: HEAL,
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
  heal: HEAL,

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

const ALL_CHANGED = 'all-addresses-changed';

/** Simulates a move to another subnet, or a DHCP server that lost its leases. */
export const allAddressesChanged: Fault = {
  name: ALL_CHANGED,
  sentence: 'All three masters were powered off and returned with new addresses, so no etcd member starts.',
  symptom:
    'etcd-ensure-env-vars fails on every master because the pod is configured for the old address; the API is down; SSH and name ' +
    'resolution use the new addresses.',
  heal: "Restore each master's original address and its member's files.",

  async break(lab, _node, { progress, signal }) {
    for (const master of lab.masters) {
      const old = addressOf(lab.settings, master);
      if (lab.address(master) !== old) continue;
      await saveFiles(lab, ALL_CHANGED, master, [`${MANIFESTS}/etcd-pod.yaml`, ETCD_SECRETS]);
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
        const isBroken = isSaved(lab, ALL_CHANGED, master) && !(await isEtcdHealthy(lab, master));
        if (isBroken) await restoreFiles(lab, ALL_CHANGED, master);
      }
      await untilAllEtcdHealthy(lab, signal);
    };
    await during(progress, 'etcd healthy on every master', restore, { usually: '30 s' });
    for (const master of lab.masters) {
      await untilHealthy(lab, master, since, { progress, signal });
      deleteSavedFiles(lab, ALL_CHANGED, master);
    }
  },
};

/** `downMs`: how long the node is off. */
export async function changeAddress(
  lab: Lab,
  node: string,
  { progress, signal, downMs }: FaultOptions & { downMs: number },
): Promise<void> {
  const old = addressOf(lab.settings, node);
  if (lab.address(node) === old) {
    await saveFiles(lab, NAME, node, [`${MANIFESTS}/etcd-pod.yaml`, ETCD_SECRETS]);
    await rebootAs(lab, node, { progress, signal, downMs, to: otherAddress(old) });
  }
  const text = `${node}: Node reports ${lab.address(node)}, etcd fails to start`;
  const probe = () => hasSymptom(lab, node);
  await showWaiting(progress, text, probe, { withinMs: 5 * 60_000, signal, usually: '20 s' });
}

/** 10.78.0.13 becomes 10.78.0.23, which no other node has or can get. */
export function otherAddress(address: string): string {
  const [last = '0', ...rest] = address.split('.').reverse();
  return [...rest.reverse(), String(Number(last) + 10)].join('.');
}

async function rebootAs(
  lab: Lab,
  node: string,
  { progress, signal, downMs, to }: FaultOptions & { downMs: number; to: string },
): Promise<void> {
  await during(progress, `${node}: powered off`, () => powerOff(lab, [node]));
  if (downMs > 0) {
    const text = `${node}: powered off until the outage is detected`;
    await during(progress, text, () => sleep(downMs, signal), {
      usually: `${downMs / 1000} s`,
    });
  }
  await during(progress, `${node}: powered on at ${to}`, async () => {
    await moveNode(lab, node, to);
    await switchOn(lab, node);
    await waitForSsh(lab.settings, node, signal);
  });
}

/** True if the init container failed because of the address and etcd is not running. */
async function hasSymptom(lab: Lab, node: string): Promise<true | string> {
  const { status } = await lab.api.get<NodeObject>(`/api/v1/nodes/${node}`);
  const [internal] = internalAddresses(status?.addresses);
  if (internal !== lab.address(node)) return `the Node reports ${internal}`;
  if (await etcdContainer(lab, node)) {
    await restartPod(lab, node);
    return 'etcd is running';
  }
  const pod = await lab.api.get<PodObject>(`/api/v1/namespaces/openshift-etcd/pods/etcd-${node}`);
  return hasInitFailed(pod) || 'etcd-ensure-env-vars has not failed yet';
}

function hasInitFailed({ status }: PodObject): boolean {
  const init = status?.initContainerStatuses?.find(({ name }) => name === 'etcd-ensure-env-vars');
  return [init?.state, init?.lastState].some((state) => (state?.terminated?.exitCode ?? 0) !== 0);
}

/**
 * A newly started kubelet may give its first pods the old address, which the API still has for the node. etcd then
 * runs without peers until its pod restarts. That restart triggers the incident, so force it immediately.
 */
async function restartPod(lab: Lab, node: string): Promise<void> {
  const sandboxes = (await crictl(lab, node, 'pods', '-q', '--name', `^etcd-${node}$`)).split('\n');
  for (const id of sandboxes.filter(Boolean)) await crictl(lab, node, 'stopp', id);
}

async function healByForce(lab: Lab, node: string, { progress, signal }: FaultOptions): Promise<void> {
  const since = new Date();
  const old = addressOf(lab.settings, node);
  // An interrupted `lab break` may have left the node powered off.
  await switchOn(lab, node);
  if (lab.address(node) !== old && !(await isEtcdHealthy(lab, node))) {
    await rebootAs(lab, node, { progress, signal, downMs: 0, to: old });
    const text = `${node}: etcd healthy at ${old}`;
    await during(progress, text, () => restoreMember(lab, node, signal), { usually: '30 s' });
  }
  await untilHealthy(lab, node, since, { progress, signal });
  deleteSavedFiles(lab, NAME, node);
}

/** The old files are valid again, unless the member list changed in the meantime. */
async function restoreMember(lab: Lab, node: string, signal?: AbortSignal): Promise<void> {
  if (isSaved(lab, NAME, node)) await restoreFiles(lab, NAME, node);
  const mine = peerUrlOf(lab.address(node));
  const moved = peerUrlOf(otherAddress(lab.address(node)));
  const members = await membersWithout(lab, node);
  const isMember = members.some(({ peerUrl }) => peerUrl === mine);
  const elsewhere = members.find(({ peerUrl }) => peerUrl === moved);
  if (!isMember && elsewhere?.name === node) {
    await lab.etcdctl(survivorOf(lab, node), ['member', 'update', elsewhere.id, `--peer-urls=${mine}`]);
  } else if (!isMember) {
    return rejoin(lab, node, NAME, signal);
  }
  await untilEtcdHealthy(lab, node, signal);
}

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
