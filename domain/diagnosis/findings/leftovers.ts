import { vendorRestoreWarning } from '../../cluster/etcd/quarantine.ts';
import { describeRetainedData } from '../../cluster/etcd/retained-data.ts';
import { runFacts } from '../../cluster/kubelet/leftovers.ts';
import { bootstrapPath } from '../../cluster/kubelet/names.ts';
import { evidenceFrom, valueOf } from '../../cluster/reading.ts';
import { describeOverride, findLeftoverOverrides } from '../../overrides/leftovers.ts';
import { platformOf } from '../../platform/index.ts';
import { describePause, findLeftoverPauses } from '../../run/remediators.ts';
import {
  type DiagnosisContext,
  type FindingDefinition,
  type Occurrence,
  occurrencesOf,
  onEachMaster,
} from '../definition.ts';

/** Findings about leftovers from terminated runs. */
export const leftoverFindings = {
  /** Occurs only if both the run and its watchdog were terminated; a running watchdog reverts the override. */
  OverrideLeaseLeft: {
    headline: 'a temporary override was not reverted',
    find: leftBehind(({ observation: { cluster, lentSettings }, open }) => {
      const { held, changed } = findLeftoverOverrides(lentSettings, valueOf(open)?.leaseWatched ?? false);
      return [
        ...held.map(({ lease, source }): Occurrence => ({
          severity: 'warning',
          sentence: `The setting ${lease.target} still has a temporary override from a run, and no watchdog is running to revert it`,
          evidence: evidenceFrom(source, [describeOverride(lease)]),
          remedy: { runbook: 'Cleanup', target: cluster },
        })),
        ...changed.map(({ target, facts, source }): Occurrence => ({
          severity: 'warning',
          sentence: `The setting ${target} was changed after a run temporarily overrode it, so you must decide on the correct value`,
          evidence: evidenceFrom(source, facts),
        })),
      ];
    }),
  },

  RemediatorLeftPaused: {
    headline: 'node health checks are still paused',
    find: leftBehind(({ observation: { cluster, platform }, open }) => {
      const left = findLeftoverPauses(valueOf(platform.remediators) ?? [], valueOf(open)?.runs ?? []);
      if (left.length === 0) return undefined;
      return {
        severity: 'warning',
        sentence: 'A finished run left node health checks paused',
        evidence: evidenceFrom(platform.remediators.source, left.map(describePause)),
        remedy: { runbook: 'Cleanup', target: cluster },
      };
    }),
  },

  TemporaryCredentialLeft: {
    headline: "NODE's bootstrap credential will expire",
    find: leftBehind(
      onEachMaster(({ master: { name, kubelet }, left }) => {
        if (!left?.credential) return undefined;
        const { by } = left.credential;
        const expiry = valueOf(kubelet)?.bootstrap.tokenExpiresAt ?? 'at an unknown time';
        return {
          severity: 'warning',
          sentence: `The bootstrap credential on ${name} will expire: after that, the node cannot obtain a certificate automatically`,
          evidence: evidenceFrom(kubelet.source, [
            `${bootstrapPath}: token that expires ${expiry}`,
            by ? `installed by run ${by.runId}` : 'no record that a cpr run installed it',
          ]),
          // Cleanup does not touch a credential that was installed manually.
          ...(by ? { remedy: { runbook: 'Cleanup', target: name } } : {}),
        };
      }),
    ),
  },

  UnfinishedRecoveryOnNode: {
    headline: 'a recovery on NODE did not finish',
    find: leftBehind(
      onEachMaster(({ master: { name, kubelet }, left }) => {
        if (!left || (left.runs.length === 0 && !left.lockHeld)) return undefined;
        const { runs, lockHeld } = left;
        const lock = 'a cpr script holds the lock on this node, but no recovery is open';
        const evidence = evidenceFrom(kubelet.source, [
          ...runs.flatMap(runFacts),
          ...(lockHeld ? [lock] : []),
        ]);
        if (runs.length === 0) {
          const sentence = `A cpr script is running or hung on ${name}, but no recovery is open`;
          return { severity: 'warning', sentence, evidence };
        }
        const [who, their] = runs.length === 1 ? ['A run', 'its'] : [`${runs.length} runs`, 'their'];
        return {
          severity: 'warning',
          sentence: `${who} stopped before completion, and ${their} leftovers are still on ${name}`,
          evidence,
          remedy: { runbook: 'Cleanup', target: name },
        };
      }),
    ),
  },

  /** Runs keep this data deliberately, and it must be deleted manually. Only the report would mention it otherwise. */
  EtcdDataKept: {
    headline: 'the etcd manifest on NODE is missing or quarantined',
    find: leftBehind(
      onEachMaster(({ master: { name, kubelet }, left }, { observation }) => {
        if (!kubelet.known || !left || left.etcd.length === 0) return undefined;
        const { nodeTime } = kubelet.value;
        const isStopped = left.etcd.some(({ manifestOut }) => manifestOut);
        const withData = left.etcd.filter(({ empty }) => !empty);
        const warning =
          withData.map(({ path }) => vendorRestoreWarning(path, observation)).find(Boolean) ?? '';
        const kept =
          withData.length > 0
            ? `Data kept by etcd recoveries is still on ${name}, and it contains every Secret in the cluster.${warning}`
            : `A quarantine directory with no data is still on ${name} and can be deleted`;
        return {
          severity: isStopped ? 'warning' : 'info',
          sentence: isStopped
            ? `etcd on ${name} cannot start without its manifest, of which the quarantine of a finished run has a copy`
            : kept,
          evidence: evidenceFrom(
            kubelet.source,
            left.etcd.map((one) => describeRetainedData(one, nodeTime, platformOf(observation))),
          ),
        };
      }),
    ),
  },
} satisfies Record<string, FindingDefinition>;

/** If the open runs are unknown, apparent leftovers may belong to a run that is still open. */
function leftBehind(find: FindingDefinition['find']): FindingDefinition['find'] {
  return (context) =>
    occurrencesOf(find, context).map((found) =>
      downgradeIfUncertain(duringRescue(found, context), context.open),
    );
}

/** A rescue has its own Temporal server, so only its lock on the masters shows that its run is open. */
function duringRescue(found: Occurrence, { masters }: DiagnosisContext): Occurrence {
  const [rescue] = masters.flatMap(({ master }) => valueOf(master.kubelet)?.traces.rescue ?? []);
  if (rescue === undefined || found.severity === 'info') return found;
  const { remedy: _, ...rest } = found;
  const sentence = `${rescue} is running, so what looks like the leftovers of a run may still be in use`;
  return { ...rest, severity: 'info', headline: 'a rescue is running', sentence };
}

function downgradeIfUncertain(found: Occurrence, open: DiagnosisContext['open']): Occurrence {
  if (open.known) return found;
  const { remedy: _, ...rest } = found;
  const fact = `could not determine whether the run is still open: ${open.why}`;
  return { ...rest, severity: 'info', evidence: [...found.evidence, { fact, source: open.source }] };
}
