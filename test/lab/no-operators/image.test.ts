import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { buildWorkerImage } from '../../../scripts/image/build.ts';
import type { KubeletAuthRecovery } from '../../../workflows/kubelet-auth-recovery/workflow.ts';
import { recoveryWorkflowId } from '../../../workflows/messages.ts';
import { sharedArchive } from '../../installed/support/archive.ts';
import { untilApprovalRequest } from '../../temporal/support/recoveries.ts';
import { whileBroken } from '../faults/broken.ts';
import { firewallRules } from '../faults/scripted-fault.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { cpr } from '../support/cpr.ts';
import { useFixture } from '../support/kubelet-lab.ts';
import { waitForResult } from '../support/lab-fixture.ts';
import { labs } from '../support/use-lab.ts';
import {
  exposeToLab,
  importImage,
  inWorkerPod,
  removeWorkerPod,
  runWorkerPod,
} from '../support/worker-pod.ts';

const hostNode = 'master-0';
const broken = 'master-1';

const directory = mkdtempSync(join(tmpdir(), 'cpr-image-'));
after(() => rmSync(directory, { recursive: true, force: true }));
const { file: program } = await sharedArchive();
const image = await buildWorkerImage({ into: directory, program, progress: silentProgress() });
const fixture = await useFixture(labs['no-operators']);
const { lab, temporal } = fixture;
const reachable = await exposeToLab(lab, temporal.server.address);
after(() => reachable.close());

test('the worker image completes a recovery as a non-root user with a read-only root', async (t) => {
  t.diagnostic(`the archive has ${Math.round(image.bytes / 1e6)} MB`);
  // The worker runs on a master, and the lab's firewall drops SSH between nodes.
  for (const master of lab.masters) {
    const ssh = firewallRules(master, `INPUT -s ${lab.address(hostNode)} -p tcp --dport 22 -j ACCEPT`);
    await ssh.inject(lab);
    t.after(() => ssh.revert(lab));
  }
  await importImage(lab, hostNode, image.file);
  t.after(() => removeWorkerPod(lab));
  await runWorkerPod(fixture, hostNode, reachable.address);

  await t.test('the container has no root privileges and has a working OpenSSH client', async () => {
    const status = await inWorkerPod(lab, ['cat', '/proc/self/status']);
    assert.match(status, /^Uid:\t1000650000\t/m);
    assert.match(status, /^CapEff:\t0+$/m);
    await assert.rejects(inWorkerPod(lab, ['touch', '/opt/cpr/file']), /Read-only file system/);
    assert.match(await inWorkerPod(lab, ['ssh', '-G', broken]), /^user /m);
  });

  await whileBroken(lab, 'kubelet-anonymous', broken, async () => {
    await cpr(fixture, ['recover', lab.name, '--node', broken, '--by', 'ada'], exitCodes.waiting);
    const recovery = temporal.client.workflow.getHandle<typeof KubeletAuthRecovery>(
      recoveryWorkflowId(lab.name),
    );
    const { digest = '' } = await untilApprovalRequest(recovery);
    await cpr(fixture, ['approve', lab.name, '--by', 'grace', '--digest', digest.slice(0, 12)]);
    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);

    const { events } = await recovery.fetchHistory();
    const workers = (events ?? []).flatMap((event) => {
      const started = event.activityTaskStartedEventAttributes ?? event.workflowTaskStartedEventAttributes;
      return started?.identity ? [started.identity.replace(/\d+\/[^/]+$/, '')] : [];
    });
    assert.deepEqual([...new Set(workers)], [`cpr-worker/${hostNode}/`], 'no other worker took part');
  });
  await assertHealthyAndClean(fixture);
});
