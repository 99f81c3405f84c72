import { backupDirectory } from '../../../cluster/kubelet/names.ts';
import type { Kubeconfig } from '../../../cluster/observation.ts';
import { runRefOf } from '../../../run/activities.ts';
import type { KubeletContext, KubeletStep } from '../context.ts';

export const backup: KubeletStep = {
  id: 'backup',
  title: "Back up the kubelet's credentials",
  text: ({ node, kubelet, pins }) => {
    const copied = [
      `bootstrap kubeconfig (${describeFile(kubelet.bootstrap.file)})`,
      `kubeconfig (${describeFile(kubelet.kubeconfig)})`,
      'client certificates',
    ];
    return {
      sentence: `Back up the kubelet's credentials on ${node}`,
      changes: {
        what: backupDirectory(pins.runId),
        from: 'absent',
        to: `copies of: ${copied.join(', ')}; mode 0700, with a manifest of hashes; cluster-admin credentials are excluded`,
      },
      undo: 'the directory is marked as rolled back; the copies are harmless and are never overwritten',
      proof: 'the copies match their manifest of hashes',
    };
  },
  script: 'back-up-kubelet.sh',
  run: (context) => context.activities.backUpKubelet(runRefOf(context.plan)),
  // Nothing needs restoring yet, but this records on the node that the run finished.
  rollback: restoreBackup,
  alsoRuns: ['restore-kubelet.sh'],
};

function describeFile(file: Kubeconfig): string {
  return file.state === 'present' ? `SHA-256 ${file.sha256}` : file.state;
}

/** Shared by several steps: the first rollback that finds this run's credential restores the previous one. */
export function restoreBackup(context: KubeletContext) {
  return context.activities.restoreKubeletBackup(runRefOf(context.plan));
}
