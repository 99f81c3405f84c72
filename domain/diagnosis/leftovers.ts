import { factOfKept } from '../cluster/etcd/kept.ts';
import { vendorRestoreWarning } from '../cluster/etcd/quarantine.ts';
import { runFacts } from '../cluster/kubelet/leftovers.ts';
import { bootstrapPath } from '../cluster/kubelet/names.ts';
import { evidenceFrom, valueOf } from '../cluster/reading.ts';
import { factOfLease, leftLeases } from '../lease/left.ts';
import { factOfPause, leftPauses } from '../run/remediators/left.ts';
import { type Entry, type Found, type Looks, onEachMaster } from './entry.ts';

/** What runs that were terminated have left behind. */
export const leftoverFindings = {
  /** Only if both the run and the watchdog were terminated: an open watchdog puts the setting back. */
  OverrideLeaseLeft: {
    headline: 'a lent setting was not put back',
    find: leftBehind(({ observation: { cluster, lentSettings }, open }) => {
      const { held, changed } = leftLeases(lentSettings, valueOf(open)?.leaseWatched ?? false);
      return [
        ...held.map(({ lease, source }): Found => ({
          severity: 'warning',
          sentence: `The setting ${lease.target} still has the value that a run gave it for a while, and no watchdog is open to put it back`,
          evidence: evidenceFrom(source, [factOfLease(lease)]),
          remedy: { runbook: 'Cleanup', target: cluster },
        })),
        ...changed.map(({ target, facts, source }): Found => ({
          severity: 'warning',
          sentence: `The setting ${target} was lent to a run and has been changed since, so a person has to decide what it should be`,
          evidence: evidenceFrom(source, facts),
        })),
      ];
    }),
  },

  RemediatorLeftPaused: {
    headline: 'health checks of nodes are still paused',
    find: leftBehind(({ observation: { cluster, platform }, open }) => {
      const left = leftPauses(valueOf(platform.remediators) ?? [], valueOf(open)?.runs ?? []);
      if (left.length === 0) return [];
      return [
        {
          severity: 'warning',
          sentence: 'A run that is over has left health checks of nodes paused',
          evidence: evidenceFrom(platform.remediators.source, left.map(factOfPause)),
          remedy: { runbook: 'Cleanup', target: cluster },
        },
      ];
    }),
  },

  TemporaryCredentialLeft: {
    headline: "NODE's bootstrap credential will expire",
    find: leftBehind(
      onEachMaster(({ master: { name, kubelet }, left }) => {
        if (!left?.credential) return undefined;
        const { by } = left.credential;
        const expiry = valueOf(kubelet)?.bootstrap.tokenExpiresAt ?? 'some time';
        return {
          severity: 'warning',
          sentence: `The bootstrap credential on ${name} will expire: after that the node cannot get a certificate by itself`,
          evidence: evidenceFrom(kubelet.source, [
            `${bootstrapPath}: token that expires ${expiry}`,
            by ? `put there by run ${by.runId}` : 'no run of cpr has recorded that it put it there',
          ]),
          // One that a person has put there is that person's business.
          ...(by ? { remedy: { runbook: 'Cleanup', target: name } } : {}),
        };
      }),
    ),
  },

  UnfinishedRecoveryOnNode: {
    headline: 'a recovery on NODE was never finished',
    find: leftBehind(
      onEachMaster(({ master: { name, kubelet }, left }) => {
        if (!left || (left.runs.length === 0 && !left.lockHeld)) return undefined;
        const { runs, lockHeld } = left;
        const lock = 'a script of cpr holds the lock of this node, though no recovery is open';
        const evidence = evidenceFrom(kubelet.source, [
          ...runs.flatMap(runFacts),
          ...(lockHeld ? [lock] : []),
        ]);
        if (runs.length === 0) {
          const sentence = `A script of cpr is running on ${name}, or hangs there, though no recovery is open`;
          return { severity: 'warning', sentence, evidence };
        }
        const [who, they] = runs.length === 1 ? ['A run', 'it'] : [`${runs.length} runs`, 'they'];
        return {
          severity: 'warning',
          sentence: `${who} ended on ${name} without finishing, and what ${they} left is still there`,
          evidence,
          remedy: { runbook: 'Cleanup', target: name },
        };
      }),
    ),
  },

  /**
   * Runs keep it on purpose, and only people delete it. Without this finding, somebody who has not read the report would not know
   * of it.
   */
  EtcdDataKept: {
    headline: 'etcd on NODE was left stopped by an earlier recovery',
    find: leftBehind(
      onEachMaster(({ master: { name, kubelet }, left }) => {
        if (!kubelet.known || !left || left.etcd.length === 0) return undefined;
        const { nodeTime } = kubelet.value;
        const isStopped = left.etcd.some(({ manifestOut }) => manifestOut);
        const withData = left.etcd.filter(({ empty }) => !empty);
        const warning = withData.map(({ path }) => vendorRestoreWarning(path)).find(Boolean) ?? '';
        const kept =
          withData.length > 0
            ? `Data kept by recoveries of etcd is still on ${name}: it contains every Secret of the cluster.${warning}`
            : `A quarantine without data is still on ${name}, and can be deleted`;
        return {
          severity: isStopped ? 'warning' : 'info',
          sentence: isStopped
            ? `A run that is over has left etcd on ${name} stopped: its manifest is in quarantine, and no other has taken its place`
            : kept,
          evidence: evidenceFrom(
            kubelet.source,
            left.etcd.map((one) => factOfKept(one, nodeTime)),
          ),
        };
      }),
    ),
  },
} satisfies Record<string, Entry>;

/** If it is not known which runs are open, what was found may belong to an open one. */
function leftBehind(find: Entry['find']): Entry['find'] {
  return (looks) => find(looks).map((found) => asKnown(found, looks.open));
}

function asKnown(found: Found, open: Looks['open']): Found {
  if (open.known) return found;
  const { remedy: _, ...told } = found;
  const doubt = `could not find out whether the run is still open: ${open.why}`;
  return {
    ...told,
    severity: 'info',
    evidence: [...found.evidence, { fact: doubt, source: open.source }],
  };
}
