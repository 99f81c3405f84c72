import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { openRescueLab } from './support/rescue-lab.ts';

// master-0 is cut off from the other two, which have quorum. Only SSH can show that they are still on.
const { lab, sh, host, admin } = await openRescueLab('kubeadm', { masters: 3, worker: true });
const others = ['master-1', 'master-2'];
const ada = await admin();
ada.trustHostKeys(lab.workers);
for (const node of others) await sh(node, `iptables -I INPUT -s ${lab.address('master-0')} -j DROP`);

const jumpHost = host('worker-0');
await ada.sh(
  `printf 'Host * !${lab.address('worker-0')}\\nProxyCommand ssh -W %%h:%%p ${jumpHost}\\n' >proxy`,
);
const routes = { directly: '', 'through a jump host': `-J ${jumpHost}` };

/** Each changes the SSH port of a master, and has the command that undoes it. */
const withRule = (action: string) =>
  ['-I', '-D'].map(
    (verb) => `iptables ${verb} INPUT -p tcp --dport 22 ! -s ${lab.address('master-0')} -j ${action}`,
  );
const silent = withRule('DROP');
const responding = {
  'refuses connections': withRule('REJECT --reject-with tcp-reset'),
  hangs: ['STOP', 'CONT'].map((signal) => `systemctl kill --kill-whom=main --signal=${signal} ssh`),
};

async function dryRun(t: TestContext, flags: string, faults: string[][]) {
  for (const [index, node] of others.entries()) {
    const [apply = '', undo = ''] = faults[index]!;
    await sh(node, apply);
    t.after(() => sh(node, undo));
  }
  const { code, stdout, text } = await ada.sh(
    `cpr rescue ${host()} ${flags} --runbook EtcdQuorumRestore --off ${others.join()} --confirmation-wait 5s --dry-run -o json`,
  );
  assert.ok(stdout, text);
  const { runs, digest } = JSON.parse(stdout);
  return { code, isPlanned: digest !== undefined, outcome: runs.at(-1).state.outcome };
}

const planned = { code: exitCodes.done, isPlanned: true };

for (const [route, flags] of Object.entries(routes)) {
  describe(`a restore without two masters that are reached ${route}`, () => {
    it('is planned if both are silent', async (t) => {
      assert.partialDeepStrictEqual(await dryRun(t, flags, [silent, silent]), planned);
    });

    for (const [behavior, fault] of Object.entries(responding)) {
      it(`is refused if the sshd of one ${behavior}`, async (t) => {
        const { code, outcome } = await dryRun(t, flags, [silent, fault]);
        assert.deepEqual([code, outcome.reason], [exitCodes.refused, 'MastersSilent']);
        assert.match(outcome.sentence, /master-2 is not powered off/);
      });
    }
  });
}

it('a ProxyCommand hides why a connection failed, so the remaining master tries it', async (t) => {
  assert.partialDeepStrictEqual(await dryRun(t, '-F proxy', [silent, silent]), planned);
});
