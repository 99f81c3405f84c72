import { isPracticeFault, type PracticeFault, practiceFaults } from '../../../activities/simulator/faults.ts';
import {
  defaultFaultNode,
  failStep,
  healCluster,
  injectFault,
  type PracticeFile,
} from '../../../activities/simulator/practice.ts';
import { duration } from '../../../domain/pages/markdown.ts';
import type { EtcdPolicy } from '../../../domain/run/policy/policy.ts';
import { findStep } from '../../../domain/run/step.ts';
import { runbooks } from '../../../domain/runbooks/index.ts';
import { messageOf } from '../../../domain/text.ts';
import type { ClusterConfig } from '../../../worker/config/inventory.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import { requireInventory } from '../../inventory/known-clusters.ts';
import { requireKnown } from '../../inventory/require-known.ts';
import { knownNames, nearNames } from '../../render/known-names.ts';
import { wrapKeepingCode } from '../../render/text.ts';
import { printResult } from '../../terminal/output.ts';
import { renderFaultList } from '../lab/render.ts';

const faults: Record<string, PracticeFault> = practiceFaults;

export async function listFaults(context: Context): Promise<void> {
  const data = Object.entries(faults).map(([name, { runbook, sentence }]) => ({ name, runbook, sentence }));
  const rows = data.map(({ name, runbook, sentence }) => ({
    name,
    sentence: runbook ? `${sentence} Runbook: ${runbook}.` : `${sentence} No runbook repairs it.`,
  }));
  await printResult(context, { data: { faults: data }, text: () => renderFaultList(rows) });
}

export async function breakCluster(
  context: Context,
  cluster: string,
  {
    fault,
    node = defaultFaultNode,
    add,
  }: { fault: string; node?: string | undefined; add?: true | undefined },
): Promise<void> {
  if (!isPracticeFault(fault))
    throw failure('UnknownFault', {
      what: `Practice clusters have no fault ${fault}.`,
      next: knownNames('faults', fault, Object.keys(faults)),
    });
  const { etcd } = await changeFile(context, cluster, node, (file) =>
    injectFault(file, fault, { node, add: add === true }),
  );
  const { sentence, onAllMasters, runbook }: PracticeFault = practiceFaults[fault];
  const target = onAllMasters ? cluster : `${node} of ${cluster}`;
  const injected = `Injected ${fault} into ${target}. ${sentence}${waitNote(runbook, etcd)}`;
  await printResult(context, {
    data: { cluster, fault, ...(!onAllMasters && { node }) },
    text: () => `${wrapKeepingCode(injected)}\n  cpr diagnose ${cluster}`,
  });
}

export async function makeStepFail(
  context: Context,
  cluster: string,
  written = '1',
  times = 1,
): Promise<void> {
  const step = parseStep(written);
  await changeFile(context, cluster, undefined, (file) => failStep(file, { step, times }));
  const which = step === 1 ? 'The next step' : `Step ${step}`;
  const howOften = times === 1 ? 'once' : `${times} times`;
  const sentence = `${which} of a recovery of ${cluster} will fail ${howOften}. The recovery then waits for a decision, such as:`;
  await printResult(context, {
    data: { cluster, step, times },
    text: () => `${wrapKeepingCode(sentence)}\n  cpr resolve ${cluster} retry --reason '…'`,
  });
}

export async function heal(context: Context, cluster: string): Promise<void> {
  await changeFile(context, cluster, undefined, healCluster);
  await printResult(context, { data: { cluster, healed: true }, text: () => `${cluster} is healthy again.` });
}

/** Without this note, the first minutes of a rehearsal look like a hang. */
function waitNote(runbook: string | undefined, { seenForMs, operatorGraceMs }: EtcdPolicy): string {
  const waits = { EtcdRecovery: Math.max(seenForMs, operatorGraceMs), EtcdQuorumRestore: seenForMs };
  const [, waitMs = 0] = Object.entries(waits).find(([name]) => name === runbook) ?? [];
  if (waitMs === 0) return '';
  return ` As on a real cluster, ${runbook} waits up to ${duration(waitMs)} before it plans. To skip that, see \`cpr explain practice\`.`;
}

/** Rejects a step that no runbook has. Otherwise, the requested failure would silently never happen. */
function parseStep(written: string): number | string {
  const most = Math.max(...runbooks.map(({ steps }) => steps.length));
  if (/^[1-9]\d*$/.test(written) && Number(written) <= most) return Number(written);
  if (runbooks.some(({ steps }) => findStep(steps, written))) return written;
  const ids = new Set(runbooks.flatMap(({ steps }) => steps.flatMap(({ id, each }) => (each ? [] : id))));
  const [near] = nearNames(written, [...ids]);
  const suggestion = near ? `Did you mean ${near}? ` : '';
  throw failure('BadUsage', {
    what: `No runbook has a step ${written}.`,
    next: `${suggestion}Use a step's number in the plan, or its ID from \`cpr explain <runbook>\`.`,
  });
}

async function changeFile(
  context: Context,
  cluster: string,
  node: string | undefined,
  change: (file: PracticeFile) => Promise<void>,
): Promise<ClusterConfig> {
  const { clusters, file: where } = await requireInventory(context);
  await requireKnown(context, cluster);
  const entry = clusters[cluster];
  if (entry?.simulated === undefined)
    throw failure('BadUsage', {
      what: `${cluster} is not a practice cluster. Nothing was changed.`,
      where,
      next: 'Run `cpr explain practice` to see how to add one.',
    });
  await requireKnown(context, cluster, node);
  await change({ path: entry.simulated, signal: context.io.signal }).catch((error: unknown) => {
    context.io.signal.throwIfAborted();
    throw failure('NotWritten', { what: `Nothing was changed: ${messageOf(error)}.`, cause: error });
  });
  return entry;
}
