import { backupDirectory } from '../../../cluster/kubelet/names.ts';
import { runRefOf } from '../../kubelet-auth-recovery/steps/backup.ts';
import type { KubeletRestartStep } from '../context.ts';

/** A restart destroys the evidence of where the kubelet was hung. */
export const saveDiagnostics: KubeletRestartStep = {
  id: 'keep-traces',
  title: 'Save diagnostics',
  text: ({ node, pins }) => ({
    sentence: `Save diagnostics on ${node} for root cause analysis`,
    changes: {
      what: `${backupDirectory(pins.runId)}/traces`,
      from: 'absent',
      to: "the kubelet's journal and its process state from /proc; mode 0700",
    },
    undo: 'the run is marked finished in its directory; the copies are harmless and are kept',
    proof: 'the copies exist',
    skipMeans: 'the root cause may never be found',
  }),
  script: 'keep-kubelet-traces.sh',
  run: (context) => context.activities.keepKubeletTraces(runRefOf(context)),
  // Otherwise the directory would look like a leftover from a killed run.
  rollback: (context) => context.activities.concludeRun({ ...runRefOf(context), how: 'put back' }),
  alsoRuns: ['conclude-run.sh'],
};
