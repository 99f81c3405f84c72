import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FindingCode } from '../../domain/diagnosis/finding.ts';
import { waitUntil } from '../../lab/host/wait.ts';
import { runCpr } from '../lab/support/cpr.ts';
import { EARLIER_FAULTS } from '../lab/support/faults/earlier-faults.ts';
import { REPORTED_FAULTS } from '../lab/support/faults/reported-faults.ts';
import { waitUntilRecovered } from '../lab/support/faults/scripted-fault.ts';
import { UNFAMILIAR_FAULTS } from '../lab/support/faults/unfamiliar-faults.ts';
import { ownFixture } from './support/kubelet-lab.ts';

/** The cause that `cpr diagnose` must name for each fault. None of them has a runbook. */
const CAUSES: Record<string, FindingCode> = {
  'pod-webhook-down': 'AdmissionFailing',
  'global-webhook-down': 'AdmissionFailing',
  'scheduler-manifests-removed': 'SchedulerDown',
  'etcd-disk-full': 'DiskFull',
  'kubelet-config-invalid': 'KubeletCrashLooping',
  'apiserver-flag-misspelled': 'ApiServerUnhealthy',
  'node-deleted': 'NodeDeleted',
  'scheduler-binding-deleted': 'ComponentErrors',
  'secret-undecryptable': 'ComponentErrors',
  'containerd-config-invalid': 'ContainerRuntimeFailing',
  'etcd-peers-cut-off': 'ConnectionFailing',
  'etcd-disk-read-only': 'DiskReadOnly',
  'run-out-of-inodes': 'NodeUnreachable',
  'etcd-port-taken': 'EtcdMemberUnhealthy',
  'cni-config-missing': 'NodeNotReady',
  'pause-image-pruned': 'ContainerRuntimeFailing',
  'eviction-threshold-too-high': 'NodeUnderPressure',
  'kubelet-port-blocked': 'ConnectionFailing',
  'apiserver-memory-limit': 'ApiServerUnhealthy',
  'etcd-corrupt-alarm': 'EtcdDataInconsistent',
  'etcd-client-certificate-expired': 'ControlPlaneCertificateInvalid',
  'service-account-key-mismatch': 'ApiRequestsFailing',
  'controller-manager-certificate-expired': 'SignerDown',
  'scheduler-config-outdated': 'SchedulerDown',
  'aggregated-api-down': 'AggregatedApiUnavailable',
  'pod-security-rejects-mirror-pod': 'MirrorPodMissing',
};

const SCREEN_LINES = 24;
const patience = { withinMs: 3 * 60_000, everyMs: 3000 };

const fixture = await ownFixture();
const { lab } = fixture;
await fixture.startWorker();

async function firstScreen(): Promise<{ code: number | null; screen: string }> {
  const { code, stdout } = await runCpr(fixture, ['diagnose', lab.name]);
  return { code, screen: stdout.split('\n').slice(0, SCREEN_LINES).join('\n') };
}

async function isHealthy(): Promise<true | string> {
  const { code, screen } = await firstScreen();
  return code === 0 || screen;
}

for (const fault of [...REPORTED_FAULTS, ...EARLIER_FAULTS, ...UNFAMILIAR_FAULTS]) {
  const cause = CAUSES[fault.name];
  test(`${fault.name}: the cause is ${cause}, and the first screen has the real error`, async (t) => {
    const isReported = async () => {
      const { code, screen } = await firstScreen();
      const [, named] = /cpr explain (\w+)/.exec(screen) ?? [];
      const text = screen.replaceAll(/\s+/g, ' ');
      if (named !== cause || !fault.error.test(text)) return screen;
      t.diagnostic(screen);
      assert.equal(code, 3);
      assert.ok(text.includes(fault.node ?? ''), `the diagnosis names ${fault.node}`);
      return true;
    };
    await waitUntil('the cluster is healthy before the fault', isHealthy, patience);
    t.after(async () => {
      await fault.revert(lab);
      await waitUntilRecovered(lab);
    });
    await fault.inject(lab);
    await waitUntil('the fault is reported', isReported, patience);
  });
}
