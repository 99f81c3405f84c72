import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { predictableFaultsOf } from '../../../lab/faults/index.ts';
import { etcdContainer, parseMembers } from '../../../lab/faults/shared/etcd-members.ts';
import { type Lab, openLab } from '../../../lab/lab.ts';
import { MASTERS } from '../../../lab/settings.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { requireHealthy } from '../faults/broken.ts';
import { labs, useLab } from '../support/use-lab.ts';

const options = { progress: silentProgress() };
const running =
  process.env['CPR_LAB_NAME'] && !process.env['CPR_TEST_SHARE_LABS'] ? await openLab() : undefined;

for (const masters of ([1, 3] as const).filter((count) => !running || running.masters.length === count)) {
  describe(`the kubeadm lab with ${masters} of three masters`, () => {
    let lab: Lab;
    before(async () => {
      lab = await useLab(labs[`kubeadm-${masters}`]);
    });

    it('has no etcd commands on the host, and no shell in the etcd image', async () => {
      for (const command of ['etcdctl', 'etcdutl'])
        assert.equal((await lab.ssh('master-0', ['sudo', '-i', 'command', '-v', command])).code, 1, command);
      const { id = '' } = (await etcdContainer(lab, 'master-0')) ?? {};
      const runs = async (...argv: string[]) =>
        (await lab.sh('master-0', ['crictl', 'exec', id, ...argv])).code === 0;
      assert.ok(await runs('etcdutl', 'version'));
      assert.ok(!(await runs('sh', '-c', ':')));
      assert.ok(!(await runs('env')));
    });

    // Each fault waits for its symptom, and throws if it does not appear.
    for (const fault of predictableFaultsOf({ platform: 'kubeadm', masters: MASTERS.slice(0, masters) })) {
      it(`shows and reverts ${fault.name}`, async () => {
        const node = fault.onlyOn ?? lab.masters[1] ?? 'master-0';
        try {
          await fault.break(lab, node, options);
        } finally {
          await fault.healByForce(lab, node, options);
        }
        await requireHealthy(lab);
        const members = parseMembers(await lab.etcdctl(node, ['member', 'list']));
        assert.deepEqual(members.map(({ name }) => name).toSorted(), lab.masters);
      });
    }
  });
}
