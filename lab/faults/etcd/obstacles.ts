import { during } from '../../../lib/progress.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting, waitUntil } from '../../host/wait.ts';
import { etcdCredentialOf } from '../../kubeadm/paths.ts';
import type { Fault } from '../fault.ts';
import { endBackOff } from '../kubeadm/control-plane.ts';
import { membersWithout, peerUrlOf, survivorOf, untilEtcdHealthy } from '../shared/etcd-members.ts';
import { etcdManifest, removeManifest, restoreManifest } from '../shared/manifest.ts';
import { isApiServerReady, on, untilHealthy } from '../shared/node-health.ts';

/** The lab's last address, which no node has. */
const UNUSED_HOST = 254;

/** Simulates a manual replacement that was abandoned after `member add`. */
export const etcdLearnerLeft: Fault = {
  name: 'etcd-learner-left',
  sentence: 'An etcd learner was added at an address that no node has, and it never started.',
  symptom:
    'etcdctl member list shows a fourth, unstarted member; the operator does not add or promote any member.',
  heal: 'Remove the learner.',

  async break(lab, node, { progress, signal }) {
    const survivor = survivorOf(lab, node);
    const add = () => addLearner(lab, node, survivor);
    await showWaiting(progress, 'unstarted learner added', add, { withinMs: 60_000, signal });
  },

  async healByForce(lab, node) {
    for (const { id, peerUrl } of await membersWithout(lab, node)) {
      if (peerUrl === learnerUrl(lab)) await lab.etcdctl(survivorOf(lab, node), ['member', 'remove', id]);
    }
  },
};

function learnerUrl({ settings }: Lab): string {
  return peerUrlOf(`${settings.subnet}.${UNUSED_HOST}`);
}

async function addLearner(lab: Lab, node: string, survivor: string): Promise<true> {
  const exists = (await membersWithout(lab, node)).some(({ peerUrl }) => peerUrl === learnerUrl(lab));
  if (exists) return true;
  await lab.etcdctl(survivor, ['member', 'add', 'left-over', '--learner', `--peer-urls=${learnerUrl(lab)}`]);
  return true;
}

/** The alarm is real: etcd rejects every write. Nodes stay Ready because their status cannot be updated. */
export const etcdNoSpace: Fault = {
  name: 'etcd-no-space',
  sentence: "The node's etcd member raised the NOSPACE alarm, and etcd rejects writes.",
  symptom:
    'Every API write fails with "etcdserver: mvcc: database space exceeded"; etcdctl alarm list shows NOSPACE; ' +
    'reads work, and Nodes stay Ready.',
  heal: 'Disarm the alarm.',

  async break(lab, node, { progress }) {
    await during(progress, `${node}: NOSPACE alarm raised`, () => raise(lab, node));
    // Query the member that raised the alarm, because another member may be broken.
    const alarms = await lab.etcdctl(node, ['alarm', 'list']);
    if (!alarms.includes('NOSPACE')) throw new Error(`the alarm is not raised: ${alarms.trim() || 'none'}`);
  },

  async healByForce(lab, node) {
    await lab.etcdctl(node, ['alarm', 'disarm']);
  },
};

/** Uses the JSON gateway, because etcdctl cannot raise an alarm. */
async function raise(lab: Lab, node: string): Promise<void> {
  const status = await lab.etcdctl(node, ['endpoint', 'status', '-w', 'fields']);
  const [, memberID] = /"MemberID" : (\d+)/.exec(status) ?? [];
  if (memberID === undefined) throw new Error(`${node}: no member ID in the endpoint status: ${status}`);
  const body = JSON.stringify({ action: 'ACTIVATE', memberID, alarm: 'NOSPACE' });
  const { ca, cert, key } = etcdCredentialOf(lab, node);
  const tls = ['--cacert', ca, '--cert', cert, '--key', key];
  const post = async (port: number) => {
    const url = `https://localhost:${port}/v3/maintenance/alarm`;
    await on(lab, node, 'curl', '-sS', '--fail-with-body', '--max-time', '10', ...tls, '-d', body, url);
  };
  // With OpenShift's flags, the gateway listens on a separate port.
  await post(2379).catch(() => post(2381));
}

const MEMBER_STOPPED = 'etcd-member-stopped';

export const etcdMemberStopped: Fault = {
  name: MEMBER_STOPPED,
  sentence:
    "The node's etcd member is stopped; the other two maintain quorum, and one more failure causes an outage.",
  symptom: 'etcdctl endpoint health fails for the node; its etcd mirror pod is gone; the API is available.',
  heal: 'Restore the etcd manifest on the node.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: etcd stopped`, () =>
      removeManifest(lab, node, etcdManifest(lab, MEMBER_STOPPED, signal)),
    );
  },

  async healByForce(lab, node, { progress, signal }) {
    const since = new Date();
    await restoreManifest(lab, node, etcdManifest(lab, MEMBER_STOPPED));
    await endBackOff(lab);
    const healthy = () => untilEtcdHealthy(lab, node, signal);
    await during(progress, `${node}: etcd healthy`, healthy, { usually: '15 s' });
    await untilHealthy(lab, node, since, { progress, signal });
    // The node's API server stays unready until it has reconnected to etcd.
    await waitUntil(`${node}: API server ready`, () => isApiServerReady(lab, node), {
      withinMs: 120_000,
      signal,
    });
  },
};
