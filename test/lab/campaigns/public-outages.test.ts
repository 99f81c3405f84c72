import assert from 'node:assert/strict';
import { test } from 'node:test';
import { poll } from '../../../lib/wait.ts';
import { injectOutage, publicOutages, restartPods } from '../faults/public-outages.ts';
import { untilWorking } from '../faults/random-edits.ts';
import { openRescueLab } from '../support/rescue/rescue-lab.ts';
import { labs } from '../support/use-lab.ts';

const { lab, sh, host, admin } = await openRescueLab(labs['kubeadm-1']);
const node = 'master-0';
const ada = await admin();
await sh(node, 'cd /; tar cf /var/tmp/good.tar etc/kubernetes var/lib/kubelet/*.{yaml,env}');

async function cpr(args: string) {
  const { stdout, text } = await ada.sh(`cpr ${args} -o json`);
  assert.ok(stdout, text);
  return JSON.parse(stdout);
}

for (const [name, outage] of Object.entries(publicOutages))
  test(`${name} is named, and ${outage.advice ? 'its advice works' : 'repaired'}`, async (t) => {
    const { cause, advice, cleanUp } = outage;
    assert.equal(await untilWorking(lab, node, 120_000), undefined, 'the master works before the outage');
    let isRepaired = false;
    t.after(async () => {
      if (cleanUp) await sh(node, cleanUp);
      if (!isRepaired) await sh(node, `tar -C / -xf /var/tmp/good.tar; ${restartPods}`);
    });
    await injectOutage(lab, outage);
    const { findings } = await poll(() => cpr(`diagnose ssh://${host()}`), {
      until: (result) => cause.test(result.findings[0]?.sentence),
      everyMs: 4000,
      timeoutMs: 75_000,
    });
    assert.match(findings[0]?.sentence ?? '', cause);

    const { digest, runs } = await cpr(`rescue ${host()} --dry-run`);
    assert.equal(
      digest === undefined,
      advice !== undefined,
      JSON.stringify(runs?.[0]?.state.outcome ?? findings[0].fix),
    );
    if (advice) {
      assert.match(findings[0].fix, advice[0]);
      await sh(node, advice[1]);
    } else {
      const { code, text } = await ada.sh(`cpr rescue ${host()} --digest ${digest}`);
      assert.equal(code, 0, text);
    }
    assert.equal(await untilWorking(lab, node, 90_000), undefined);
    isRepaired = true;
  });
