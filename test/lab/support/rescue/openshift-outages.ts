import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Finding } from '../../../../domain/diagnosis/finding.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { poll } from '../../../../lib/wait.ts';
import { openSite } from '../drills/drill-lab.ts';
import type { LabRequest } from '../use-lab.ts';
import { approve, openRescueLab } from './rescue-lab.ts';

/** Diagnoses and repairs the faults of a lab with CRI-O, as a person with only the package and an SSH key would. */
export async function openOpenShiftOutages(request: LabRequest) {
  const rescues = await openRescueLab(request);
  const { lab, host, admin, apply, expectRescued } = rescues;
  const ada = await admin();
  const node = lab.masters.at(-1)!;
  const heal = (fault: string) => faultNamed(fault).healByForce(lab, node, { progress: silentProgress() });

  async function causes() {
    const { stdout, text } = await ada.sh(`cpr diagnose ssh://${host()} -o json`);
    assert.ok(stdout, text);
    const { findings }: { findings: Finding[] } = JSON.parse(stdout);
    return findings.filter(({ cause, severity }) => !cause && severity !== 'info');
  }

  /** Waits until this is the only cause, because the effects of the previous fault may outlast it. */
  async function expectCause(code: string) {
    const isOnly = (found: Finding[]) => found.length === 1 && found[0]!.code === code;
    const found = await poll(causes, { until: isOnly, everyMs: 5000, timeoutMs: 90_000 });
    assert.deepEqual(
      found.map((one) => one.code),
      [code],
      JSON.stringify(found),
    );
    return found[0]!;
  }

  return {
    ...rescues,
    ada,
    node,
    heal,
    causes,
    expectCause,
    /** Injects the fault until the test ends. */
    inject: async (t: TestContext, fault: string) => {
      t.after(() => heal(fault));
      await apply(fault, node);
    },
    expectRepaired: async (t: TestContext, runbook: string, flags = '') => {
      const terminal = ada.start(`cpr rescue ${host()} ${flags}`);
      await approve(terminal, runbook);
      return await expectRescued(t, ada, terminal);
    },
    openSite: (t: TestContext, setupFlags = '') => {
      // The kubeconfig on the masters has a host name that only they resolve.
      writeFileSync(join(ada.home, 'admin.conf'), readFileSync(join(lab.dir, 'admin.kubeconfig')));
      return openSite(t, ada, host(), setupFlags);
    },
    /** Returns the reason of the refusal. */
    refusalOf: async (runbook: string) => {
      const { stdout, text } = await ada.sh(
        `cpr rescue ${host()} --runbook ${runbook} --node ${node} --dry-run -o json`,
      );
      const { digest, runs } = JSON.parse(stdout);
      assert.equal(digest, undefined, text);
      return runs[0].state.outcome.reason;
    },
  };
}
