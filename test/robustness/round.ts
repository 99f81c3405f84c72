import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { startWriter } from '../lab/support/writer.ts';
import { saveLines, saveNodeLogs } from './evidence.ts';
import { type Fault, inject } from './faults.ts';
import { readEdits, unrelatedEdits } from './invariants/edits.ts';
import { checkNoLeftovers, checkNoSecrets, plantSecret } from './invariants/leftovers.ts';
import { Observer } from './observer.ts';
import type { InjectedRound, Operator } from './operator.ts';
import { RescueOperator } from './rescue-operator.ts';
import { openRescue, type RescueOptions } from './rescue.ts';
import type { Round } from './schedule.ts';
import type { Session } from './session.ts';
import { SiteOperator } from './site-operator.ts';
import { openSite, type SiteOptions } from './site.ts';

/**
 * Plays one round on the running lab, which must be healthy and have deliberate edits. If it throws, the evidence stays
 * in the directory.
 */
export async function playRound(round: Round, options: SiteOptions & RescueOptions) {
  return round.mode === 'rescue'
    ? await play(round, await openRescue(options), RescueOperator)
    : await play(round, await openSite(options), SiteOperator);
}

async function play<Own extends Session>(
  round: Round,
  opened: Own,
  OwnOperator: new (session: Own, observer: Observer, round: InjectedRound) => Operator<Own>,
) {
  await using session = opened;
  const { lab, directory } = session;
  // What the faults of earlier rounds have saved is outdated.
  await rm(join(lab.dir, 'faults'), { recursive: true, force: true });
  const edits = await readEdits(lab);
  assert.notEqual(edits.length, 0, 'the lab has no deliberate edits');
  const canary = await plantSecret(lab);
  const writer = await startWriter(lab);
  try {
    if (round.faults.some(({ name }) => name === 'etcd-all-corrupt')) await session.backUp();
    const faults: Fault[] = [];
    for (const fault of round.faults) faults.push(await inject(session, fault));
    const observer = new Observer(lab, writer, faults, unrelatedEdits(edits, faults));
    const operator = new OwnOperator(session, observer, { ...round, faults });
    await observer.forbidChanges();
    await operator.restoreHealth();
    const writes = await observer.reportedHealthy();
    await checkNoLeftovers(lab, faults);
    await session.saveHistories();
    await checkNoSecrets(lab, directory, canary);
    await rm(directory, { recursive: true });
    const mistake = faults[0]?.mistake?.description;
    return { mistake, actions: operator.actions, disruptedAt: observer.disrupted?.step, ...writes };
  } catch (error) {
    await Promise.allSettled([
      session.saveHistories(),
      saveNodeLogs(directory, lab),
      saveLines(directory, 'writes.jsonl', writer.writes),
    ]);
    throw error;
  } finally {
    writer.stop();
  }
}
