import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { openRescueLab } from '../../support/rescue/rescue-lab.ts';

// The other two masters have quorum, but neither master-0 nor the API endpoint reaches them. Only SSH can show that they are still on.
const { lab, sh, host, admin } = await openRescueLab({ platform: 'kubeadm', masters: 3, worker: true });
const others = ['master-1', 'master-2'];
const jumpHost = host('worker-0');
const routes = { directly: '', 'through a jump host': `-J ${jumpHost}` };

/** A fault is a command, and the command that undoes it. */
const withRule = (rule: string) => ['-I', '-D'].map((verb) => `iptables ${verb} INPUT ${rule}`);
const partition = [
  withRule(`-s ${lab.address('master-0')} -j DROP`),
  withRule('! -i lo -p tcp --dport 6443 -j DROP'),
];
const sshFromOutside = `-p tcp --dport 22 ! -s ${lab.address('master-0')}`;
const silent = withRule(`${sshFromOutside} -j DROP`);
const responding = {
  'refuses connections': withRule(`${sshFromOutside} -j REJECT --reject-with tcp-reset`),
  hangs: ['STOP', 'CONT'].map((signal) => `systemctl kill --kill-whom=main --signal=${signal} ssh`),
};

async function dryRun(t: TestContext, flags: string, faults: string[][]) {
  for (const [index, node] of others.entries())
    for (const [apply = '', undo = ''] of [...partition, faults[index]!]) {
      await sh(node, apply);
      t.after(() => sh(node, undo));
    }
  const ada = await admin();
  ada.trustHostKeys(lab.workers);
  await ada.sh(`printf 'ProxyCommand ssh -F none -W %%h:%%p ${jumpHost}\\n' >proxy`);
  const { code, stdout, text } = await ada.sh(
    `cpr rescue ${host()} ${flags} --runbook EtcdQuorumRestore --off ${others.join()} --confirmation-wait 10s --dry-run -o json`,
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
