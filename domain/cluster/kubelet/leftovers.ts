import type { BootstrapFile, KubeletEvidence, RetainedEtcdData, RunOnNode } from '../observation.ts';
import { backupDirectory, bootstrapRequester } from './names.ts';

/** What terminated runs left on a node. A run directory with a recorded outcome is a backup, not a leftover. */
export interface Leftovers {
  runs: RunOnNode[];
  /**
   * The bootstrap kubeconfig has an expiring token; after it expires, the node cannot request a certificate
   * automatically. `by` is the run that installed it.
   */
  credential?: { by?: RunOnNode };
  /** A cpr script is running or hung on the node. */
  lockHeld: boolean;
  /** Data that etcd recoveries kept on the node, and files that a killed one left partially written. */
  etcd: RetainedEtcdData[];
}

/** `open`: IDs of the open runs, whose files are not leftovers. */
export function leftoversOn(kubelet: KubeletEvidence, open: readonly string[]): Leftovers {
  const { traces, bootstrap } = kubelet;
  const by = traces.runs.find(({ holdsBootstrap }) => holdsBootstrap);
  const belongsToOpenRun = by !== undefined && open.includes(by.runId);
  const credential = by ? { by } : {};
  return {
    runs: traces.runs.filter((run) => !open.includes(run.runId) && isLeftover(run, kubelet)),
    ...(isTemporary(bootstrap) && !belongsToOpenRun && { credential }),
    lockHeld: traces.lockHeld && open.length === 0,
    // An open run may still need the data that the etcd pod quarantined.
    etcd: (traces.etcd ?? []).filter(({ runId }) =>
      runId === undefined ? open.length === 0 : !open.includes(runId),
    ),
  };
}

/** Whether a recovery installed this credential: a node-bootstrapper token with an expiry, past or future. */
export function isTemporary({ tokenSubject, tokenExpiresAt }: BootstrapFile): boolean {
  return tokenSubject === bootstrapRequester && tokenExpiresAt !== undefined;
}

function isLeftover(run: RunOnNode, { temporaryCredentials }: KubeletEvidence): boolean {
  const inside = `${backupDirectory(run.runId)}/`;
  return (
    (run.hasDirectory && run.concluded === undefined) ||
    run.halfWritten.length > 0 ||
    temporaryCredentials.some((path) => path.startsWith(inside))
  );
}

export function runFacts(run: RunOnNode): string[] {
  const { runId, hasDirectory, concluded, restarts, quarantined, halfWritten } = run;
  const directory = backupDirectory(runId);
  const state = concluded === undefined ? 'no outcome recorded' : `recorded outcome "${concluded}"`;
  const times = restarts === 1 ? 'once' : `${restarts} times`;
  const restarted = restarts === 0 ? 'did not restart the kubelet' : `restarted the kubelet ${times}`;
  const count = quarantined === 1 ? '1 file is' : `${quarantined} files are`;
  const files = quarantined === 0 ? '' : `; ${count} quarantined in ${directory}/quarantine`;
  return [
    ...(hasDirectory ? [`${directory}: ${state}; the run ${restarted}${files}`] : []),
    ...halfWritten.map((path) => `${path}: partially written by run ${runId}`),
  ];
}
