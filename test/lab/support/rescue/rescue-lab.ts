import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { exclusive, type LabRequest, useLab } from '../use-lab.ts';
import { installCpr, newPerson, type Person } from './person.ts';

export const hostKeyPrompt = /continue connecting \(yes\/no.*\? /;
export const approvalPrompt = /type the cluster name \(.*\): |Approve this plan\? \[y\/N\]/;

type Terminal = ReturnType<Person['start']>;

/** A rescue leaves its own state on the masters, and most of these tests edit their configuration. */
export async function openRescueLab(request: LabRequest) {
  const path = await installCpr();
  return rescuesOn(await useLab(exclusive(request)), path);
}

export function rescuesOn(lab: Lab, path: string) {
  const sh = (node: string, script: string) => on(lab, node, 'bash', '-ec', script);
  return {
    lab,
    sh,
    host: (node = 'master-0') => `core@${lab.address(node)}`,
    stranger: (name?: string) => newPerson(lab, path, { name }),
    /** Has already confirmed the host keys. */
    admin: async (name?: string) => {
      const person = await newPerson(lab, path, { name });
      person.trustHostKeys();
      return person;
    },
    apply: (fault: string, node = 'master-0') =>
      faultNamed(fault).break(lab, node, { progress: silentProgress() }),
    /** The cluster accepts writes, the lock is gone, and no credential has reached the person's files. */
    expectRescued: async (t: TestContext, person: Person, terminal: Terminal) => {
      const screen = await terminal.exits(0);
      t.diagnostic(terminal.screen());
      assert.match(
        screen,
        /: recovered .* healthy .* Report .* ~\/\.local\/state\/.* --save-kubeconfig .* cpr setup /,
      );
      assert.doesNotMatch(screen, /cpr (recover|approve|status|report|watch) /);
      await lab.kubectl(['create', 'configmap', `proof-${crypto.randomUUID()}`]);
      for (const node of lab.masters) await sh(node, '[ ! -e /run/control-plane-recovery/cluster-lock ]');
      // The second pattern is the start of any PEM block in base64.
      const found = await person.sh("grep -rlE 'PRIVATE KEY|LS0tLS1CRUdJTi|AGE-SECRET-KEY' .local/state");
      assert.deepEqual([found.code, found.text], [1, '']);
      return screen;
    },
  };
}

/** Waits for a plan of this runbook, and gives the answer that the prompt asks for. */
export async function approve(terminal: Terminal, runbook: string): Promise<void> {
  await terminal.expect(approvalPrompt);
  confirm(terminal, runbook);
}

export function confirm(terminal: Terminal, runbook: string): void {
  const screen = terminal.screen();
  assert.match(screen, new RegExp(`^${runbook} (for|of) `, 'm'));
  terminal.type(`${/name \((.*)\): $/.exec(screen)?.[1] ?? 'y'}\r`);
}
