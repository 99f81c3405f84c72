import {
  membersWithout,
  peerUrlOf,
  survivorOf,
  untilEtcdHealthy,
} from '../../../lab/faults/shared/etcd-members.ts';
import type { Lab } from '../../../lab/lab.ts';
import { requireSteady, whileEtcdBroken } from '../../../test/lab/support/etcd/cases.ts';
import { until } from '../../../test/lab/support/etcd/operator.ts';
import {
  assertRecovered,
  openEtcdFixture,
  recoverEtcd,
  untilEtcdApprovalRequest,
} from '../../../test/lab/support/etcd/recoveries.ts';
import { approve, type LabFixture, waitForResult } from '../../../test/lab/support/lab-fixture.ts';
import { removeRetained } from '../../../test/lab/support/leftovers.ts';
import type { Recovery } from '../../../test/temporal/support/recoveries.ts';
import { type Share, sharesOf } from './etcd-shares.ts';
import { watchEtcd } from './etcd-watcher.ts';
import { activityTimes, approvedAt } from './history.ts';

const FAULT = 'etcd-data-lost';
const NODE = 'master-1';
const ENDS_WITHIN_MS = 25 * 60_000;
/** From the test policy; the default is one minute. */
const SOAK_MS = 5_000;

/** In milliseconds. */
export interface EtcdTimes {
  shares: Share[];
  /** One observation of three healthy masters. */
  look: number;
  /** The slowest observation of the run, which waits for a dead member. */
  lookAtDead: number;
}

/**
 * Deletes the data of a member twice, and replaces the member once with a bare script and once with the runbook.
 */
export async function measureEtcd(lab: Lab, say: (text: string) => void): Promise<EtcdTimes> {
  say('a bare script replaces a member that has lost its data');
  const bare = await measureBare(lab);
  await using stage = await openEtcdFixture({ seenFor: '20s' });
  await stage.startWorker();
  await requireSteady(lab);
  say('one observation of healthy members');
  const observation = await measureObservation(stage);
  say('the runbook replaces a member that has lost its data');
  return { look: observation, ...(await measureRun(stage, bare)) };
}

/** A recovery of a healthy cluster only observes it, and refuses. */
async function measureObservation(stage: LabFixture): Promise<number> {
  const recovery = await recoverEtcd(stage, { node: NODE });
  await waitForResult(recovery, ENDS_WITHIN_MS);
  return await slowestObservation(recovery);
}

async function slowestObservation(recovery: Recovery): Promise<number> {
  const observations = (await activityTimes(recovery)).filter(({ name }) => name === 'observeEtcd');
  return Math.max(...observations.map(({ startedAt, endedAt }) => endedAt - startedAt));
}

async function measureBare(lab: Lab): Promise<Map<string, number>> {
  await requireSteady(lab);
  const times = new Map<string, number>();
  await whileEtcdBroken(lab, { fault: FAULT, node: NODE }, async () => {
    const survivor = survivorOf(lab, NODE);
    for (const [step, act] of Object.entries(bareActions(lab, survivor))) {
      const began = Date.now();
      await act();
      times.set(step, Date.now() - began);
    }
  });
  await lab.sh(survivorOf(lab, NODE), ['rm', '-f', BARE_SNAPSHOT]);
  return times;
}

const BARE_SNAPSHOT = '/var/lib/bench-snapshot.db';

/** Keyed by the runbook's step IDs. */
function bareActions(lab: Lab, survivor: string): Record<string, () => Promise<unknown>> {
  const targetPeerUrl = peerUrlOf(lab.address(NODE));
  return {
    snapshot: () => lab.etcdctl(survivor, ['snapshot', 'save', BARE_SNAPSHOT]),
    'remove-member': async () => {
      const member = (await membersWithout(lab, NODE)).find(({ peerUrl }) => peerUrl === targetPeerUrl);
      await lab.etcdctl(survivor, ['member', 'remove', member?.id ?? '']);
    },
    'await-voter': async () => {
      await until('the operator has added and promoted the member', 15, async () => {
        const list = await lab.etcdctl(survivor, ['member', 'list']);
        return (
          list.split('\n').some((line) => line.includes(targetPeerUrl) && line.endsWith('false')) || list
        );
      });
      await untilEtcdHealthy(lab, NODE);
    },
  };
}

async function measureRun(
  stage: LabFixture,
  bare: ReadonlyMap<string, number>,
): Promise<Omit<EtcdTimes, 'look'>> {
  const { lab } = stage;
  const times = await whileEtcdBroken(lab, { fault: FAULT, node: NODE }, async () => {
    const recovery = await recoverEtcd(stage, { node: NODE });
    await untilEtcdApprovalRequest(recovery);
    await using seen = watchEtcd(lab, NODE);
    await approve(recovery);
    const result = await waitForResult(recovery, ENDS_WITHIN_MS);
    assertRecovered(result);
    const { steps } = result.state;
    const run = { voted: await approvedAt(recovery), ended: Date.parse(result.outcome.endedAt), steps };
    const shares = sharesOf(run, bare, { seen, soakMs: SOAK_MS });
    return { shares, lookAtDead: await slowestObservation(recovery) };
  });
  await removeRetained(lab);
  return times;
}
