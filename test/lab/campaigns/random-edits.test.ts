import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { drawMistake } from '../../../lab/faults/random/mistakes.ts';
import { filesOf, makeMistake, randomEdit, undoMistake } from '../../../lab/faults/random/random-edit.ts';
import { silentProgress } from '../../../lib/progress.ts';
import {
  deliberateEditsOn,
  makeDeliberateEdits,
  namesMistake,
  untilWorking,
} from '../faults/random-edits.ts';
import { openRescueLab } from '../support/rescue/rescue-lab.ts';
import { labs } from '../support/use-lab.ts';

// docs/testing.md explains the variables.
const seeds = (process.env['CPR_TEST_SEEDS'] ?? '505 507 516 520 521 525').trim().split(/\s+/).map(Number);
const masters = process.env['CPR_TEST_MASTERS'] === '3' ? 3 : 1;

const isOpenShift = process.env['CPR_TEST_PLATFORM'] === 'openshift';
const { lab, host, admin } = await openRescueLab(
  isOpenShift ? { ...labs.openshift, masters } : { platform: 'kubeadm', masters },
);
const node = lab.masters.at(-1)!;
const ada = await admin();
const rescue = (flags: string) => ada.sh(`cpr rescue ${host(node)} ${flags}`);

/** Rescues the master, and fails unless it then works. A repair that did not help must have changed no file. */
async function expectRepaired(digest: string): Promise<void> {
  const before = await filesOf(lab, node);
  const { code, text } = await rescue(`--digest ${digest}`);
  const why = await untilWorking(lab, node, 45_000);
  if (why !== undefined)
    assert.ok(isDeepStrictEqual(await filesOf(lab, node), before), `made worse: ${text}`);
  assert.equal(why, undefined, `not repaired: ${text}`);
  assert.equal(code, 0, `repaired, but the rescue failed: ${text}`);
}

async function heal(): Promise<void> {
  await randomEdit.healByForce(lab, node, { progress: silentProgress() });
  assert.equal(await untilWorking(lab, node, 180_000), undefined, 'the master works without a mistake');
}

for (const [index, seed] of seeds.entries())
  test(`the mistake of seed ${seed} is harmless, or is named and repaired`, async (t) => {
    // On OpenShift, every manual edit is drift.
    if (!isOpenShift && index === Math.floor((seeds.length * 2) / 3)) await makeDeliberateEdits(lab, node);
    const mistake = drawMistake(await filesOf(lab, node), seed);
    t.diagnostic(mistake.description);
    let works = false;
    // The next mistake restarts the programs anyway.
    t.after(() => (works && seed !== seeds.at(-1) ? undoMistake(lab, node) : heal()));
    await makeMistake(lab, node, mistake);
    works = (await untilWorking(lab, node, isOpenShift ? 100_000 : 50_000)) === undefined;
    if (works) return t.diagnostic('harmless');
    const deliberate = await deliberateEditsOn(lab, node);
    t.diagnostic(`broken, with ${deliberate.length} deliberate edits`);

    const { stdout, text } = await rescue('--dry-run -o json');
    assert.ok(stdout, text);
    const { healthy, diagnosis, digest, runs } = JSON.parse(stdout);
    works = healthy && (await untilWorking(lab, node, 15_000)) === undefined;
    if (works) return t.diagnostic('harmless, but slow to start');
    assert.equal(healthy, false, 'called healthy');
    const [cause] = diagnosis.findings;
    t.diagnostic(`${namesMistake(cause, mistake) ? 'right' : 'wrong'} cause: ${cause.sentence}`);
    const details = JSON.stringify([runs?.[0]?.state.outcome, ...diagnosis.findings.slice(0, 3)]);
    assert.ok(digest, `no plan: ${details}`);
    await expectRepaired(digest);
    works = true;
    t.diagnostic('repaired');
    const left = await deliberateEditsOn(lab, node);
    assert.deepEqual(
      deliberate.filter((edit) => !left.some((one) => one.text === edit.text)),
      [],
      'deliberate edits were lost',
    );
    assert.ok(namesMistake(cause, mistake), `wrong cause: ${details}`);
  });
