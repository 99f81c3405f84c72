import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeDeliberateEdits, untilWorking } from '../faults/random-edits.ts';
import { installCpr } from '../support/rescue/person.ts';
import { rescuesOn } from '../support/rescue/rescue-lab.ts';
import { exclusive, type LabRequest, labs, useLab } from '../support/use-lab.ts';

const path = await installCpr();
const node = 'master-0';

async function openMaster(options: LabRequest) {
  const lab = await useLab(exclusive({ ...labs['kubeadm-1'], ...options }));
  const { sh, host, admin } = rescuesOn(lab, path);
  const ada = await admin();
  const dryRun = async () => JSON.parse((await ada.sh(`cpr rescue ${host()} --dry-run -o json`)).stdout);
  const expectHealthy = async () => {
    assert.equal(await untilWorking(lab, node, 180_000), undefined);
    const { healthy, digest, diagnosis } = await dryRun();
    assert.deepEqual([healthy, digest], [true, undefined], JSON.stringify(diagnosis.findings));
  };
  return { lab, sh, dryRun, expectHealthy };
}

for (const options of [{ kubernetes: '1.29' }, { kubernetes: '1.37' }, { customized: true }] as const)
  test(`a healthy master gets no alarm and no plan: ${JSON.stringify(options)}`, async () => {
    const master = await openMaster(options);
    await master.expectHealthy();
  });

test('deliberate edits and a running kubeadm upgrade are not reverted', async (t) => {
  const master = await openMaster({});
  await master.expectHealthy();
  await makeDeliberateEdits(master.lab, node);
  await master.expectHealthy();

  // The lab has the images of one version. kubeadm still rewrites the edited manifests and restarts every component.
  const upgrade = { isOver: false };
  const upgraded = master
    .sh(node, 'kubeadm upgrade apply "$(kubeadm version -o short)" --force --ignore-preflight-errors=all')
    .finally(() => (upgrade.isOver = true));
  upgraded.catch(() => {});
  let rescues = 0;
  for (; !upgrade.isOver; rescues++) {
    const { digest, diagnosis } = await master.dryRun();
    const findings: { code: string; severity: string; cause?: object; differences?: object }[] =
      diagnosis.findings;
    const causes = findings.filter(({ cause, severity }) => !cause && severity !== 'info');
    t.diagnostic(causes.map(({ code }) => code).join() || 'healthy');
    assert.equal(digest, undefined, JSON.stringify(causes));
    assert.deepEqual(
      findings.filter(({ differences }) => differences),
      [],
    );
  }
  await upgraded;
  assert.ok(rescues > 1);
  await master.expectHealthy();
});
