import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { parse, stringify } from 'yaml';
import { waitUntil } from '../../../../lab/host/wait.ts';
import type { Person } from '../rescue/person.ts';
import { openRescueLab } from '../rescue/rescue-lab.ts';
import type { LabRequest } from '../use-lab.ts';
import { startWriter } from '../writer.ts';
import { encryptSecrets, localKubectl } from './machines.ts';

const PORT = 7398;
const atSite = (command: string) => `env TEMPORAL_ADDRESS=127.0.0.1:${PORT} ${command}`;

/** A kubeadm lab with Secrets encrypted at rest. */
export async function openDrillLab(request: LabRequest) {
  const rescues = await openRescueLab(request);
  const { lab, sh } = rescues;
  await encryptSecrets(lab);
  return {
    ...rescues,
    /** The machine's own API server decrypts Secrets, and no temporary credential is left. */
    expectMaster: async (node: string) => {
      assert.equal(await sh(node, `${localKubectl} get secret drill -o jsonpath={.data.key}`), btoa('value'));
      assert.equal(
        await sh(node, `${localKubectl} get secrets -A -l control-plane-recovery/run -o name`),
        '',
      );
      await sh(node, '[ ! -e /etc/kubernetes/bootstrap-kubelet.conf ] && systemctl is-enabled kubelet');
    },
    /** Returns a function that stops the writer, and checks that no write up to a revision was lost. */
    startWriting: async (t: TestContext) => {
      const writer = await startWriter(lab);
      t.after(() => writer.stop());
      return async (mayLose: (revision: number) => boolean = () => false) => {
        const { acknowledged, lost, writes } = await writer.finish();
        t.diagnostic(`${acknowledged} writes were acknowledged, and ${lost.length} lost`);
        assert.ok(acknowledged > 10);
        assert.deepEqual(
          writes.filter(({ key, revision }) => lost.includes(key) && !mayLose(revision)),
          [],
        );
      };
    },
  };
}

/** The first command on an unwrapped screen that matches. */
export function commandIn(screen: string, pattern: RegExp): string {
  const command = [...screen.matchAll(/`([^`]+)`/g)]
    .map(([, text]) => text!)
    .find((text) => pattern.test(text));
  assert.ok(command, `expected a command like ${pattern} in: ${screen}`);
  return command;
}

export async function expectNoKeys(person: Person): Promise<void> {
  // The last pattern is an RSA key in base64.
  const found = await person.sh(
    "grep -rlE 'PRIVATE KEY---|tlsBootstrapToken|LS0tLS1CRUdJTiBSU0EgUFJJVkFURS' .local .config",
  );
  assert.equal(found.stdout, '');
}

/** Sets the cluster up as `prod`, and runs `cpr dev` until the test ends. */
export async function openSite(t: TestContext, person: Person, host: string, setupFlags = '') {
  await person.sh(`cpr rescue ${host} --save-kubeconfig admin.conf`);
  const setup = await person.sh(atSite(`cpr setup prod --kubeconfig admin.conf --yes ${setupFlags}`));
  assert.match(setup.text, /Temporal is not responding/);
  const file = join(person.home, '.config/control-plane-recovery/clusters.yaml');
  const inventory = () => parse(readFileSync(file, 'utf8'));
  await person.sh('echo "ada $(ssh-keygen -yf .ssh/id_ed25519)" >approvers');
  const edited = inventory();
  Object.assign(edited.clusters.prod, {
    approvals: 'signed',
    approvers: { allowedSigners: join(person.home, 'approvers') },
    policy: {
      soak: '5s',
      votes: { irreversible: 1, quorumRestore: 1 },
      etcd: { seenFor: '5s', quorumAwayFor: '10s' },
    },
  });
  writeFileSync(file, stringify(edited));
  const startWorker = async () => {
    const terminal = person.start(`cpr dev --port ${PORT} --page-port ${PORT + 1}`);
    await terminal.expect(/Ctrl-C/);
    return terminal;
  };
  let worker = await startWorker();
  const kill = async () => {
    worker.signal('SIGKILL');
    await worker.exits(137);
  };
  t.after(kill);
  const run = async (command: string, exitCode: number) => {
    const terminal = person.start(atSite(command));
    const screen = await terminal.exits(exitCode);
    t.diagnostic(`$ ${command}\n${terminal.screen()}`);
    return screen;
  };
  return {
    run,
    masters: () => inventory().clusters.prod.masters,
    async crash() {
      await kill();
      worker = await startWorker();
    },
    async approve() {
      const digest = /"digest": "(\w+)"/.exec(
        (await person.sh(atSite('cpr status prod -o json'))).stdout,
      )![1];
      const { code, text } = await person.sh(
        atSite(`cpr approve prod --digest ${digest} --by ada --key .ssh/id_ed25519 --reason drill`),
      );
      assert.equal(code, 0, text);
    },
    /** Repeats the command until its output matches. */
    async until(command: string, pattern: RegExp) {
      let last = { text: '', stdout: '' };
      const matches = async () => pattern.test((last = await person.sh(atSite(command))).text) || last.text;
      await waitUntil(`${command} shows ${pattern}`, matches, { withinMs: 120_000, everyMs: 3000 });
      t.diagnostic(`$ ${command}\n${last.stdout}`);
      return last.text;
    },
  };
}
