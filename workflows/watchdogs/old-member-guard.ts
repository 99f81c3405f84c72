import {
  condition,
  continueAsNew,
  defineSignal,
  isCancellation,
  setCurrentDetails,
  setHandler,
  sleep,
  workflowInfo,
} from '@temporalio/workflow';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { list, safe } from '../../domain/pages/markdown.ts';
import {
  joining,
  joiningLater,
  masterReplacedSignalName,
  type QuorumActivityInput,
} from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { listOf } from '../../domain/text.ts';
import { upTo } from '../engine/procedure.ts';
import { type GuardState, guardStateQuery } from '../messages.ts';
import { clusterActivities, labelled } from '../temporal/activities.ts';
import { badRequest, describeFailure } from '../temporal/failures.ts';
import { watchOptions } from './watch-options.ts';

/**
 * Fences and readmits masters that were unreachable, or whose kubelet had no certificate, during a quorum restore. Runs
 * as long as needed, without the cluster's lock. The approved plan lists them. Returns its action log.
 */
export async function OldMemberGuard(input: QuorumActivityInput & { watch?: GuardState }): Promise<string[]> {
  if (!Array.isArray(fieldsOf(fieldsOf(input)?.['pins'])?.['silent']))
    throw badRequest('This workflow is started only by EtcdQuorumRestore.');
  const { cluster, pins: params, watch = { silent: joiningLater(params), fenced: [], told: [] } } = input;
  setHandler(guardStateQuery, () => watch, { description: 'The masters that have not rejoined, as JSON.' });
  setHandler(defineSignal<[unknown]>(masterReplacedSignalName), (node) => forget(watch, node), {
    description: 'Stops waiting for a master that was replaced.',
  });
  while (!isOver(watch)) {
    if (workflowInfo().continueAsNewSuggested)
      return continueAsNew<typeof OldMemberGuard>({ cluster, pins: params, watch });
    show(watch);
    try {
      if (watch.silent.length > 0) await fenceReturnedMasters({ cluster, pins: params }, watch);
      if (watch.fenced.length > 0) await admit({ cluster, pins: params }, watch);
    } catch (error) {
      if (isCancellation(error)) throw error;
      show(watch, `Retrying after an error: ${describeFailure(error).message}`);
      await sleep('15s');
    }
  }
  show(watch);
  return watch.told;
}

function isOver({ silent, fenced }: GuardState): boolean {
  return silent.length + fenced.length === 0;
}

function forget(watch: GuardState, node: unknown): void {
  const name = [...watch.silent, ...watch.fenced].find((one) => one === node);
  if (name === undefined) return;
  watch.silent = watch.silent.filter((other) => other !== name);
  watch.fenced = watch.fenced.filter((other) => other !== name);
  watch.told.push(`${name} was replaced.`);
}

async function fenceReturnedMasters(approved: QuorumActivityInput, watch: GuardState): Promise<void> {
  const { change } = clusterActivities(approved.cluster);
  const waiting = change.awaitOldMembers.executeWithOptions(
    watchOptions(`Wait for ${listOf(watch.silent)}`),
    [{ ...approved, nodes: watch.silent, forMs: watch.fenced.length > 0 ? 0 : 30 * 60_000 }],
  );
  const { back = [], over } = (await Promise.race([waiting, condition(() => isOver(watch))])) ?? {};
  if (over !== undefined) Object.assign(watch, { silent: [], told: [...watch.told, over] });
  for (const node of back) {
    if (!watch.silent.includes(node)) continue;
    const { sentence } = await change.fenceOldMember.executeWithOptions(
      { ...labelled(`Fence ${node}`), ...upTo(6) },
      [{ ...approved, node }],
    );
    if (watch.silent.includes(node)) watch.fenced.push(node);
    watch.silent = watch.silent.filter((other) => other !== node);
    watch.told.push(sentence);
  }
}

async function admit(approved: QuorumActivityInput, watch: GuardState): Promise<void> {
  // Include the run's own masters, which may not have joined yet, so that two never join at the same time.
  const nodes = [...joining(approved.pins), ...watch.fenced];
  const { waiting } = await clusterActivities(approved.cluster).change.admitNext.executeWithOptions(
    { ...labelled(`Add ${listOf(watch.fenced)} to the etcd cluster`), ...upTo(5) },
    [{ ...approved, nodes }],
  );
  watch.told.push(
    ...watch.fenced.filter((node) => !waiting.includes(node)).map((node) => `${node} is a voting member.`),
  );
  watch.fenced = watch.fenced.filter((node) => waiting.includes(node));
}

function show({ silent, fenced, told }: GuardState, ...more: string[]): void {
  const open = [
    ...silent.map((node) => `${node} is unreachable and may still have old data.`),
    ...fenced.map((node) => `${node} is waiting to be added.`),
  ];
  setCurrentDetails(list([...told, ...open, ...more].map((line) => safe(line, 800))));
}
