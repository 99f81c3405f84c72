import { decimalId, memberId } from '../../../domain/cluster/etcd/member-id.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import { poll } from '../../../lib/wait.ts';
import { failure } from '../../common/failure.ts';
import { reportWaiting } from '../../common/heartbeat.ts';
import { redact } from '../../common/redact.ts';
import { type NodeAccess, runScript } from './run-script.ts';

export interface Join {
  runId: string;
  clusterId: string;
  /** The master whose member changes the membership. */
  through: string;
  node: string;
  peerUrl: string;
}

const SCRIPT_MS = 120_000;
/** Each try lasts 20 s. Ten minutes are enough to transfer a database of 8 GB. */
const PROMOTE_TRIES = 30;

/**
 * Adds a member where no operator does: as a learner, which is started and then promoted. The run must have stopped etcd
 * on the node and moved its data.
 */
export async function joinMember(access: NodeAccess, join: Join): Promise<ActivityResult> {
  const { runId, node, through, peerUrl } = join;
  const change = (how: 'add' | 'promote') =>
    runScript(access, through, ['add-learner.sh', decimalId(join.clusterId), how, peerUrl], SCRIPT_MS, runId);
  const onNode = (...args: string[]) => runScript(access, node, ['join-etcd.sh', ...args], SCRIPT_MS, runId);

  const added = await change('add');
  const { role = 'absent', others = '' } = added;
  if (role === 'absent')
    throw failure('OutcomeUnknown', `etcd did not add a learner at ${peerUrl}: ${refusalIn(added)}`);
  const started = await onNode('start', peerUrl, role, others);
  const waiting = () => reportWaiting([`for the learner on ${node} to start and catch up`]);
  waiting();
  const promoted = await poll(() => change('promote'), {
    until: (values) => values['role'] !== 'learner',
    onWait: waiting,
    maxTries: PROMOTE_TRIES,
    everyMs: 500,
    signal: access.signal,
  });
  if (promoted['role'] === 'absent')
    throw failure('PreconditionFailed', `the learner at ${peerUrl} was removed outside this run`);
  if (promoted['role'] !== 'voter')
    throw failure('NotYetHealthy', `the learner on ${node} could not be promoted: ${refusalIn(promoted)}`);
  const finished = await onNode('finish');
  const changed = [added, started, promoted, finished].some((values) => values['changed'] === 'yes');
  const id = memberId(promoted['id'] ?? '', 'decimal') ?? '';
  const outcome = changed ? 'joined and is a voter' : 'is already a voter';
  return { changed, sentence: `member ${id} on ${node} ${outcome}` };
}

function refusalIn({ refusal = '' }: Readonly<Record<string, string>>): string {
  return redact(refusal, 200) || 'no reason given';
}
