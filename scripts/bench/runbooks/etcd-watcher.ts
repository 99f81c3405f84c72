import { parseEtcdOperator } from '../../../activities/cluster/platform/parse-platform.ts';
import { rolloutOf } from '../../../domain/cluster/etcd/operator/rollout.ts';
import { unsettledIn } from '../../../domain/run/etcd/postconditions.ts';
import { peerUrlOf, survivorOf } from '../../../lab/faults/shared/etcd-members.ts';
import type { Lab } from '../../../lab/lab.ts';
import { type EtcdClient, openEtcd } from '../../../lab/operator/etcd-client.ts';
import { ETCD } from '../../../lab/operator/own-status.ts';
import { healthySince, sampling } from '../sampling.ts';
import type { Seen } from './etcd-shares.ts';

/** Watches the cluster with admin permissions during a recovery, independently of the run. */
export interface EtcdWatcher extends Seen, AsyncDisposable {}

/** Reads the operator's status, and queries etcd through the node's own member and one other. */
export function watchEtcd(lab: Lab, node: string): EtcdWatcher {
  const ask = etcdAt(lab);
  const { samples, ...rest } = sampling(() => sample(lab, node, ask));
  return {
    ...rest,
    voterAt: (since) => samples.find(({ at, voter }) => voter && at >= since)?.at,
    wholeAt: () => healthySince(samples),
  };
}

async function sample(
  lab: Lab,
  node: string,
  ask: (node: string) => EtcdClient,
): Promise<{ voter: boolean; whole: boolean }> {
  const voters = await votersThrough(ask(survivorOf(lab, node)));
  const peer = peerUrlOf(lab.address(node));
  const voter = voters.includes(peer) && (await votersThrough(ask(node))).includes(peer);
  const whole = voter && voters.length === lab.masters.length && (await hasSettled(lab));
  return { voter, whole };
}

/** Lists the voters with a linearizable read, which requires quorum. Empty if the member does not respond. */
async function votersThrough(etcd: EtcdClient): Promise<string[]> {
  const members = await etcd.members().catch(() => []);
  return members
    .filter(({ learner, clientUrls }) => !learner && clientUrls.length > 0)
    .flatMap((one) => one.peerUrls);
}

async function hasSettled({ api, masters }: Lab): Promise<boolean> {
  try {
    const operator = parseEtcdOperator(await api.get(ETCD));
    return unsettledIn(operator, rolloutOf(operator, [...masters])).length === 0;
  } catch {
    return false;
  }
}

function etcdAt(lab: Lab): (node: string) => EtcdClient {
  const credential = {
    ca: lab.pki.read('etcd-signer.crt'),
    cert: lab.pki.read('etcd-client.crt'),
    key: lab.pki.read('etcd-client.key'),
  };
  return (node) => openEtcd(credential, () => [`https://${lab.address(node)}:2379`], 0);
}
