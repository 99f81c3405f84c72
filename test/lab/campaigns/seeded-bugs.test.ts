import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { on, untilHealthy } from '../../../lab/faults/shared/node-health.ts';
import { INVARIANTS } from '../../robustness/invariants/violation.ts';
import { playRound } from '../../robustness/round.ts';
import { exclusive, labs, useLab } from '../support/use-lab.ts';

const lab = await useLab(exclusive(labs['kubeadm-3']));
const entry = join(import.meta.dirname, '../../robustness/buggy-worker.ts');
const faults = [{ name: 'kubelet-stopped', node: 'master-1' }];
const cleanUp = `rm -f /var/tmp/snapshot.db /{run,var/lib}/control-plane-recovery/cluster-lock
  rm -rf /var/lib/kubelet-recovery; systemctl start kubelet`;

// The second cluster ruins the lab.
for (const invariant of [...INVARIANTS.filter((one) => one !== 'one cluster'), 'one cluster'])
  test(`the robustness campaign catches a worker that violates "${invariant}"`, async (t) => {
    for (const node of lab.masters) await on(lab, node, 'bash', '-ec', cleanUp);
    await untilHealthy(lab, 'master-1', new Date(Date.now() - 10_000));
    const directory = mkdtempSync(join(tmpdir(), 'cpr-evidence-'));
    t.after(() => rmSync(directory, { recursive: true, force: true }));
    const worker = { entry, env: { SEEDED_BUG: invariant } };
    const options = { directory, worker, signal: t.signal, say: (line: string) => t.diagnostic(line) };
    await assert.rejects(
      playRound({ faults, ...(invariant === 'no dead end' && { patienceMs: 10_000 }) }, options),
      (error: Error) => {
        t.diagnostic(error.message);
        return error.message.startsWith(`Violated "${invariant}"`);
      },
    );
    assert.match(
      readdirSync(directory).join(),
      /history-.*master-0\.log.*transcript\.txt,worker\.jsonl,writes\.jsonl/,
    );
  });
