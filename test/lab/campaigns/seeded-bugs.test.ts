import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { shellCommand } from '../../../domain/shell.ts';
import { on, untilHealthy } from '../../../lab/faults/shared/node-health.ts';
import { sshConfigPath } from '../../../lab/node/ssh.ts';
import { run } from '../../../lib/process.ts';
import { INVARIANTS } from '../../robustness/invariants/violation.ts';
import type { RescueUser } from '../../robustness/rescue.ts';
import { playRound } from '../../robustness/round.ts';
import { makeDeliberateEdits } from '../faults/random-edits.ts';
import { inTerminal } from '../support/rescue/person.ts';
import { exclusive, labs, useLab } from '../support/use-lab.ts';

const lab = await useLab(exclusive(labs['kubeadm-3']));
await makeDeliberateEdits(lab, 'master-1');
const programs = join(import.meta.dirname, '../../robustness');
const faults = [{ name: 'kubelet-stopped', node: 'master-1' }];
const cleanUp = `rm -f /var/tmp/snapshot.db /{run,var/lib}/control-plane-recovery/cluster-lock
  rm -rf /var/lib/kubelet-recovery; systemctl start kubelet`;
const restoreEdit = "sed -i '/^maxPods:/d; s/^kind: .*/&\\nmaxPods: 200/' /var/lib/kubelet/config.yaml";

/** Runs the checkout as root, because the bugs act on the lab's nodes. */
function userWithBug(home: string, invariant: string): RescueUser {
  const env = ['env', 'TERM=xterm', `XDG_STATE_HOME=${home}/.local/state`, `SEEDED_BUG=${invariant}`];
  const cpr = shellCommand([process.execPath, join(programs, 'buggy-rescue-worker.ts')]);
  const withBug = (command: string) =>
    `${cpr} ${command.slice('cpr '.length)} ${shellCommand(['-F', sshConfigPath(lab.settings)])}`;
  return {
    home,
    start: (command) => inTerminal(withBug(command), (...argv) => [...env, ...argv]),
    async sh(command) {
      const { code, stdout, stderr } = await run([...env, 'sh', '-c', withBug(command)]);
      return { code, stdout, text: stdout + stderr };
    },
  };
}

const evidence = {
  site: /history-.*master-0\.log.*transcript\.txt,worker\.jsonl,writes\.jsonl/,
  rescue: /master-0\.log.*state-rescue\.json.*transcript\.txt,writes\.jsonl/,
};

// The second cluster ruins the lab, so it comes last, and only once.
const harmless = INVARIANTS.filter((one) => one !== 'one cluster');
const cases = [
  ...harmless.flatMap((invariant) => [['site', invariant] as const, ['rescue', invariant] as const]),
  ['site', 'one cluster'] as const,
];

for (const [mode, invariant] of cases)
  test(`the robustness campaign catches a ${mode} that violates "${invariant}"`, async (t) => {
    await on(lab, 'master-1', 'bash', '-ec', restoreEdit);
    for (const node of lab.masters) await on(lab, node, 'bash', '-ec', cleanUp);
    await untilHealthy(lab, 'master-1', new Date(Date.now() - 10_000));
    const home = mkdtempSync(join(tmpdir(), 'cpr-evidence-'));
    t.after(() => rmSync(home, { recursive: true, force: true }));
    const options = {
      directory: join(home, 'evidence'),
      worker: { entry: join(programs, 'buggy-worker.ts'), env: { SEEDED_BUG: invariant } },
      user: userWithBug(home, invariant),
      signal: t.signal,
      say: (line: string) => t.diagnostic(line),
    };
    await assert.rejects(
      playRound({ mode, faults, ...(invariant === 'no dead end' && { patienceMs: 10_000 }) }, options),
      (error: Error) => {
        t.diagnostic(error.message);
        return error.message.startsWith(`Violated "${invariant}"`);
      },
    );
    assert.match(readdirSync(options.directory).join(), evidence[mode]);
  });
