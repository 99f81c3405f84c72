import type { MemberStatus } from '../../../cluster/etcd/member.ts';
import { isLeaseFresh } from '../../../cluster/kubelet/identity.ts';
import { type Evidence, existing, factOf, valueOf } from '../../../cluster/reading.ts';
import { listOf } from '../../../text.ts';
import { loggedFact, ownErrorsOf } from '../../causes/own-errors.ts';
import type { DiagnosisContext, FindingDefinition, ObservedMaster, Occurrence } from '../../definition.ts';
import { healthyComponents } from '../../overview/impact.ts';
import { persistentErrorsOf } from '../../programs.ts';
import { alertFacts, diskAlerts } from '../archive.ts';
import { alarmsOf, quotaOf, sizeFacts } from './members.ts';

export const etcdSpaceFindings = {
  /** Reads succeed and writes fail, so `readyz` passes and Nodes stay Ready: their status cannot be updated. */
  EtcdOutOfSpace: {
    headline: 'etcd is out of space',
    breaks: 'API writes',
    find: (context) => {
      const raised = alarmsOf(context, 'NOSPACE');
      if (raised.length === 0) return undefined;
      const sizes = context.members.flatMap(({ view }) => valueOf(view?.status) ?? []);
      // The database was compacted but not defragmented.
      const defragmentationHint = sizes.length > 0 && sizes.every(isFragmented) ? `. ${fragmentedText}` : '';
      return {
        severity: 'critical',
        sentence: `the etcd database is full (NOSPACE alarm): etcd serves reads but rejects all writes${defragmentationHint}`,
        evidence: [...raised, ...context.members.flatMap(sizeFacts)],
        consequences: ['nothing in the cluster can be created or changed, although Nodes still appear Ready'],
        working: healthyComponents(context.observation, 'etcd'),
        remedy: { runbook: 'EtcdSpace', target: context.observation.cluster },
      };
    },
  },

  /** Covers a full etcd whose alarms could not be read, and any other cause of rejected writes. */
  WritesRefused: {
    headline: 'the control plane rejects writes',
    breaks: 'API writes',
    symptomOf: 'etcd',
    // Without quorum, the API server keeps serving reads from its cache.
    find: (context) => {
      const { api, signer } = context.observation;
      if (alarmsOf(context, 'NOSPACE').length > 0) return undefined;
      const refused = refusedWrite(context);
      if (refused) return refused;
      if (!api.known || api.value.through || !signer.known || signer.value.alive) return undefined;
      if (context.masters.length === 0 || !context.masters.every(cannotRenewLease)) return undefined;
      const areAlarmsKnown = context.members.some(({ view }) => view?.alarms.known);
      const hint = areAlarmsKnown ? '' : '. etcd may be out of space: its alarms could not be read';
      return {
        severity: 'critical',
        sentence: `the API serves reads, but no kubelet or controller can renew its Lease${hint}`,
        errors: context.masters.flatMap(({ master }) =>
          ownErrorsOf(master, 'kubelet', context.observation).slice(0, 1),
        ),
        evidence: [
          ...context.masters.map(({ master: { name, node } }) =>
            factOf(
              node,
              `Node ${name}`,
              ({ ready, leaseRenewedAt }) => `Ready=${ready}, lease renewed ${leaseRenewedAt ?? 'never'}`,
            ),
          ),
          factOf(signer, 'kube-controller-manager', (lease) => `lease renewed ${lease.leaseRenewedAt}`),
          ...context.members.flatMap(sizeFacts),
        ],
        working: healthyComponents(context.observation),
      };
    },
  },

  EtcdDiskSlow: {
    headline: 'the etcd disk is too slow',
    find: (context) => {
      const reported = slowDisk(context);
      if (!reported) return slowDiskInLogs(context);
      const [, seconds] = /fsync duration value: ([\d.]+)/.exec(reported.fact) ?? [];
      const took = seconds === undefined ? '' : `: one write takes ${Number(seconds).toFixed(1)} s`;
      return {
        severity: 'warning',
        sentence: `the etcd operator reports that the etcd disk is too slow${took} (10 ms is healthy)`,
        evidence: [reported],
      };
    },
  },

  EtcdDatabaseLarge: {
    headline: 'the etcd database is almost full',
    find: (context) => {
      // A full database is reported as EtcdOutOfSpace.
      if (alarmsOf(context, 'NOSPACE').length > 0) return undefined;
      const standard = existing(context.observation.platform.clusterOperators) && openshiftQuota;
      const large = context.members.flatMap(({ name, view }, index) => {
        const status = valueOf(view?.status);
        const quota = (status && quotaOf(status, context.observation.masters[index])) ?? standard;
        if (!status || quota === undefined) return [];
        return status.dbSizeBytes >= quotaWarningRatio * quota ? [{ name, status, quota }] : [];
      });
      const [first] = large;
      if (!first) return undefined;
      const percent = Math.round((100 * first.status.dbSizeBytes) / first.quota);
      const nodes = listOf(large.map(({ name }) => name));
      const usage = isFragmented(first.status) ? fragmentedText : 'Most of the file is in use';
      return {
        severity: 'warning',
        sentence: `the etcd database on ${nodes} has reached ${percent}% of its quota and will reject writes at 100%. ${usage}`,
        evidence: context.members.flatMap(sizeFacts),
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

/** A policy may deny the test write alone, so admission counts only if it denies pods too. */
function refusedWrite({ observation }: DiagnosisContext): Occurrence | undefined {
  const hosts = observation.masters.flatMap(({ name, host }) => (host?.known ? { name, ...host } : []));
  const refused = hosts.find(
    ({ value: { write, admission } }) =>
      write?.outcome === 'failed' ||
      (write?.outcome === 'denied' &&
        admission.length > 0 &&
        admission.every(({ outcome }) => outcome === 'denied')),
  );
  if (!refused || hosts.some(({ value }) => value.write?.outcome === 'works')) return undefined;
  const { outcome, message } = refused.value.write!;
  const rejecter = outcome === 'failed' ? 'etcd' : 'admission';
  return {
    severity: 'critical',
    sentence: `the API serves reads, but ${rejecter} rejects writes`,
    evidence: [],
    errors: [
      { fact: `a test write through the API server on ${refused.name}: ${message}`, source: refused.source },
    ],
    ...(/etcdserver: (permission denied|user name)/.test(message) && etcdAuthentication),
  };
}

const etcdAuthentication = {
  sentence:
    "etcd's own authentication is enabled, and the role of the API server's user does not allow writes",
  fix: "Kubernetes does not use etcd's users. As etcd's root user, run `etcdctl auth disable`, or grant the role root to the user that has the name in the API server's etcd certificate.",
};

function isFragmented({ dbInUseBytes, dbSizeBytes }: MemberStatus): boolean {
  return dbInUseBytes < dbSizeBytes / 2;
}

const fragmentedText = 'More than half of the file is free space, which defragmentation can reclaim';

/** The warning threshold of OpenShift's `etcdDatabaseQuotaLowSpace` alert. */
const quotaWarningRatio = 0.75;
/** Assumed on OpenShift if the quota is unknown. This is the default, which `etcds/cluster` can raise. */
const openshiftQuota = 8 * 1024 ** 3;

/** The kubelet has a valid certificate and reaches the API, but its Lease is stale. */
function cannotRenewLease({ master, kubelet }: ObservedMaster): boolean {
  const [node, seen] = [valueOf(master.node), valueOf(master.kubelet)];
  if (!node || !seen || isLeaseFresh(node.leaseRenewedAt, seen.nodeTime)) return false;
  return kubelet.standing === 'ailing' && kubelet.class === 'notAuthentication';
}

export const slowDiskPattern = /FSyncController|disk metrics exceeded/;

/** Quotes the operator, which has disk metrics that cpr cannot read. */
function slowDisk({ observation, etcd }: DiagnosisContext): Evidence | undefined {
  const { clusterOperators } = observation.platform;
  const message = existing(clusterOperators)?.find(({ name }) => name === 'etcd')?.message ?? '';
  if (slowDiskPattern.test(message)) return { fact: message, source: clusterOperators.source };
  const operator = etcd?.observation.operator;
  if (!operator?.known) return undefined;
  const reported = operator.value.conditions.find(
    ({ type, status }) => slowDiskPattern.test(type) && status === 'True',
  );
  return reported && { fact: `${reported.type}: ${reported.message}`, source: operator.source };
}

/** The operator reports a slow disk only after it has caused leader elections. */
function slowDiskInLogs({ observation }: DiagnosisContext): Occurrence | undefined {
  const slow = observation.masters.flatMap((master) =>
    persistentErrorsOf(master, 'slowDisk').map((error) => ({ master, error })),
  );
  const errors = [
    ...slow.map(({ master, error }) => loggedFact(master, error)),
    ...alertFacts(observation, ({ name }) => diskAlerts.test(name)),
  ];
  if (errors.length === 0) return undefined;
  const nodes = slow.map(({ master }) => master.name);
  const problem = nodes.length === 0 ? 'are slow' : `on ${listOf(nodes)} keep taking more than a second`;
  return {
    severity: 'warning',
    ...(nodes.length === 1 && { node: nodes[0]! }),
    sentence: `the disk writes of etcd ${problem} (10 ms is healthy)`,
    evidence: [],
    errors,
    commands: ['iostat -x 1 5', 'findmnt -T /var/lib/etcd'],
  };
}
