import { backupDirectory, bootstrapNamespace, bootstrapSecretName } from '../../cluster/kubelet/names.ts';
import type { RunParameters } from '../plan.ts';
import type { StepText } from '../step.ts';

/** The text of a verification step that also records the run's outcome on the node. */
export function recordsOutcome({ runId }: RunParameters, to: string): Pick<StepText, 'changes' | 'undo'> {
  return {
    changes: { what: `${backupDirectory(runId)}/concluded`, from: 'absent', to },
    undo: 'not needed: the step only records the outcome in the run directory',
  };
}

export function describeDurableBootstrap({ server, caSha256 }: { server: string; caSha256: string }): string {
  return `non-expiring token from secret ${bootstrapNamespace}/${bootstrapSecretName}, server ${server}, CA SHA-256 ${caSha256}`;
}
