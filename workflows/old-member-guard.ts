import {
  ApplicationFailure,
  continueAsNew,
  isCancellation,
  setCurrentDetails,
  sleep,
  workflowInfo,
} from '@temporalio/workflow';
import type { QuorumActInput } from '../domain/etcd-quorum-restore/acts.ts';
import { joining, joiningLater } from '../domain/etcd-quorum-restore/plan/pins.ts';
import { upTo } from '../domain/etcd-quorum-restore/stage.ts';
import { list, safe } from '../domain/pages/markdown.ts';
import { fieldsOf } from '../domain/people/input.ts';
import { listOf } from '../domain/text.ts';
import { handsOn, labelled } from './temporal/activities.ts';
import { describeFailure } from './temporal/failures.ts';

interface Watch {
  silent: string[];
  /** Back, and no voters yet. */
  fenced: string[];
  told: string[];
}

/**
 * Meets the masters that were silent, or whose kubelet had no certificate, while the quorum was restored, for as long as that takes
 * and without the cluster's lock. The plan that two people approved has named them. Returns what it has done.
 */
export async function OldMemberGuard(input: QuorumActInput & { watch?: Watch }): Promise<string[]> {
  if (!Array.isArray(fieldsOf(fieldsOf(input)?.['pins'])?.['silent']))
    throw ApplicationFailure.nonRetryable(
      'Only a run of EtcdQuorumRestore starts this workflow.',
      'BadRequest',
    );
  const { cluster, pins, watch = { silent: joiningLater(pins), fenced: [], told: [] } } = input;
  while (watch.silent.length + watch.fenced.length > 0) {
    if (workflowInfo().continueAsNewSuggested)
      return continueAsNew<typeof OldMemberGuard>({ cluster, pins, watch });
    show(watch);
    try {
      if (watch.silent.length > 0) await fenceWhoIsBack({ cluster, pins }, watch);
      if (watch.fenced.length > 0) await admit({ cluster, pins }, watch);
    } catch (error) {
      if (isCancellation(error)) throw error;
      show(watch, `It tries again after: ${describeFailure(error).message}`);
      await sleep('15s');
    }
  }
  show(watch);
  return watch.told;
}

async function fenceWhoIsBack(approved: QuorumActInput, watch: Watch): Promise<void> {
  const { act } = handsOn(approved.cluster);
  const { back, over } = await act.awaitOldMembers.executeWithOptions(
    { ...labelled(`Wait for ${listOf(watch.silent)}`), ...upTo(35) },
    [{ ...approved, nodes: watch.silent, forMs: watch.fenced.length > 0 ? 0 : 30 * 60_000 }],
  );
  if (over !== undefined) Object.assign(watch, { silent: [], told: [...watch.told, over] });
  for (const node of back) {
    const { sentence } = await act.fenceOldMember.executeWithOptions(
      { ...labelled(`Fence ${node}`), ...upTo(6) },
      [{ ...approved, node }],
    );
    watch.silent = watch.silent.filter((other) => other !== node);
    watch.fenced.push(node);
    watch.told.push(sentence);
  }
}

async function admit(approved: QuorumActInput, watch: Watch): Promise<void> {
  // With those of the run, which may not have joined yet: never two at once.
  const nodes = [...joining(approved.pins), ...watch.fenced];
  const { waiting } = await handsOn(approved.cluster).act.admitNext.executeWithOptions(
    { ...labelled(`Let ${listOf(watch.fenced)} join`), ...upTo(5) },
    [{ ...approved, nodes }],
  );
  watch.told.push(
    ...watch.fenced.filter((node) => !waiting.includes(node)).map((node) => `${node} is a voter.`),
  );
  watch.fenced = watch.fenced.filter((node) => waiting.includes(node));
}

function show({ silent, fenced, told }: Watch, ...more: string[]): void {
  const open = [
    ...silent.map((node) => `${node} is silent, and may still have old data.`),
    ...fenced.map((node) => `${node} waits until the operator adds it.`),
  ];
  setCurrentDetails(list([...told, ...open, ...more].map((line) => safe(line, 800))));
}
