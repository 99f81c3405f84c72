import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { faultNamed } from '../../lab/faults/index.ts';
import { silentProgress } from '../../lib/progress.ts';
import { startWriter } from '../lab/support/writer.ts';
import { saveHistories, saveLines, saveNodeLogs } from './evidence.ts';
import { checkNoLeftovers, checkNoSecrets, plantSecret } from './invariants/leftovers.ts';
import { Observer } from './observer.ts';
import { Operator } from './operator.ts';
import type { Round } from './schedule.ts';
import { openSite, type SiteOptions } from './site.ts';

/** Plays one round on the running lab, which must be healthy. If it throws, the evidence stays in the directory. */
export async function playRound(round: Round, options: SiteOptions) {
  await using site = await openSite(options);
  const { lab, signal, directory } = site;
  const { faults } = round;
  // What the faults of earlier rounds have saved is outdated.
  await rm(join(lab.dir, 'faults'), { recursive: true, force: true });
  const canary = await plantSecret(lab);
  const writer = await startWriter(lab);
  try {
    if (faults.some(({ name }) => name === 'etcd-all-corrupt')) {
      const { code, screen } = await site.cpr('snapshots create');
      assert.equal(code, 0, screen);
    }
    for (const { name, node } of faults) {
      await faultNamed(name).break(lab, node, { progress: silentProgress(), signal });
      site.log(`injected ${name}`);
    }
    const observer = new Observer(lab, writer, faults);
    const operator = new Operator(site, observer, round);
    await observer.forbidChanges();
    await operator.restoreHealth();
    const writes = await observer.reportedHealthy();
    await checkNoLeftovers(lab);
    await saveHistories(site);
    await checkNoSecrets(lab, directory, canary);
    await rm(directory, { recursive: true });
    return { actions: operator.actions, disruptedAt: observer.disrupted?.step, ...writes };
  } catch (error) {
    await Promise.allSettled([
      saveHistories(site),
      saveNodeLogs(site),
      saveLines(site, 'writes.jsonl', writer.writes),
    ]);
    throw error;
  } finally {
    writer.stop();
  }
}
