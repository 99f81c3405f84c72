import type { MemberStatus } from '../cluster/etcd/member.ts';
import type { EtcdOperator } from '../cluster/etcd/operator.ts';
import { isLeaseFresh } from '../cluster/kubelet/identity.ts';
import type { Observation } from '../cluster/observation.ts';
import { type Evidence, factOf, type Reading, valueOf } from '../cluster/reading.ts';
import { listOf } from '../text.ts';
import { workingBeside } from './at-a-glance.ts';
import type { Entry, Looks, MasterLook } from './entry.ts';
import { alarmsOf, sizeFacts } from './members.ts';
import { withoutEtcd } from './possible-causes.ts';

/** Findings about the etcd quota and disk. */
export const etcdSpaceFindings = {
  /** Reads succeed and writes fail, so `readyz` passes and Nodes stay Ready: their status cannot be updated. */
  EtcdOutOfSpace: {
    headline: 'etcd is out of space',
    find: (looks) => {
      const raised = alarmsOf(looks, 'NOSPACE');
      if (raised.length === 0) return [];
      const sizes = looks.members.flatMap(({ view }) => (view && valueOf(view.status)) ?? []);
      // The database was compacted but not defragmented.
      const emptied = sizes.length > 0 && sizes.every(isHollow) ? `. ${hollow}` : '';
      return [
        {
          severity: 'critical',
          sentence: `the etcd database is full (NOSPACE alarm): etcd serves reads but rejects all writes${emptied}`,
          evidence: [...raised, ...looks.members.flatMap(sizeFacts)],
          consequences: [
            'nothing in the cluster can be created or changed, although Nodes still appear Ready',
          ],
          working: workingBeside(looks.observation, 'etcd'),
          remedy: { runbook: 'EtcdSpace', target: looks.observation.cluster },
        },
      ];
    },
  },

  /** Covers a full etcd whose alarms could not be read, and any other cause of rejected writes. */
  WritesRefused: {
    headline: 'the control plane rejects writes',
    // Without quorum, the API server keeps serving reads from its cache.
    causedBy: withoutEtcd,
    find: (looks) => {
      const { api, signer } = looks.observation;
      if (alarmsOf(looks, 'NOSPACE').length > 0) return [];
      if (!api.known || api.value.through || !signer.known || signer.value.alive) return [];
      if (looks.masters.length === 0 || !looks.masters.every(cannotRenew)) return [];
      const isAsked = looks.members.some(({ view }) => view?.alarms.known);
      return [
        {
          severity: 'critical',
          sentence: `the API serves reads, but no kubelet or controller can renew its Lease. This happens when etcd is out of space${isAsked ? ', although etcd has not raised the alarm' : ', but the etcd alarms could not be read'}`,
          evidence: [
            ...looks.masters.map(({ master: { name, node } }) =>
              factOf(node, `Node ${name}`, ({ ready, leaseRenewedAt }) => {
                return `Ready=${ready}, lease renewed ${leaseRenewedAt ?? 'never'}`;
              }),
            ),
            factOf(signer, 'kube-controller-manager', (lease) => `lease renewed ${lease.leaseRenewedAt}`),
            ...looks.members.flatMap(sizeFacts),
          ],
          working: workingBeside(looks.observation),
        },
      ];
    },
  },

  EtcdDiskSlow: {
    headline: 'the etcd disk is too slow',
    find: (looks) => {
      const said = slowDisk(looks);
      if (!said) return [];
      const [, seconds] = /fsync duration value: ([\d.]+)/.exec(said.fact) ?? [];
      const took = seconds === undefined ? '' : `: one write takes ${Number(seconds).toFixed(1)} s`;
      return [
        {
          severity: 'warning',
          sentence: `the etcd operator reports that the etcd disk is too slow${took} (10 ms is healthy)`,
          evidence: [said],
        },
      ];
    },
  },

  EtcdDatabaseLarge: {
    headline: 'the etcd database is almost full',
    find: (looks) => {
      // A full database is reported as EtcdOutOfSpace.
      if (alarmsOf(looks, 'NOSPACE').length > 0) return [];
      const openshift = valueOf(looks.observation.platform.clusterOperators) ?? 'none';
      const standard = openshift === 'none' ? undefined : openshiftQuota;
      const sizes = looks.members.flatMap(({ name, view }) => {
        const status = view && valueOf(view.status);
        return status ? [{ name, status, quota: status.dbQuotaBytes ?? standard }] : [];
      });
      const large = sizes.filter(
        ({ status, quota }) => quota !== undefined && status.dbSizeBytes >= largeAt * quota,
      );
      const [first] = large;
      if (!first) return [];
      const percent = Math.round((100 * first.status.dbSizeBytes) / first.quota!);
      return [
        {
          severity: 'warning',
          sentence: `the etcd database on ${listOf(large.map(({ name }) => name))} has reached ${percent}% of its quota and will reject writes at 100%. ${isHollow(first.status) ? hollow : 'Most of the file is in use'}`,
          evidence: looks.members.flatMap(sizeFacts),
        },
      ];
    },
  },
} satisfies Record<string, Entry>;

function isHollow({ dbInUseBytes, dbSizeBytes }: MemberStatus): boolean {
  return dbInUseBytes < dbSizeBytes / 2;
}

const hollow = 'More than half of the file is free space, which defragmentation can reclaim';

/** The warning threshold of OpenShift's `etcdDatabaseQuotaLowSpace` alert. */
const largeAt = 0.75;
/** etcd before 3.6 does not report its quota. This is OpenShift's default, which `etcds/cluster` can raise. */
const openshiftQuota = 8 * 1024 ** 3;

/** The kubelet has a valid certificate and reaches the API, but its Lease is stale. */
function cannotRenew({ master, kubelet }: MasterLook): boolean {
  const [node, seen] = [valueOf(master.node), valueOf(master.kubelet)];
  if (!node || !seen || isLeaseFresh(node.leaseRenewedAt, seen.nodeTime)) return false;
  return kubelet.standing === 'ailing' && kubelet.class === 'C0';
}

/** Quotes the operator, which has disk metrics that cpr cannot read. */
function slowDisk({ observation, etcd }: Looks): Evidence | undefined {
  return inClusterOperator(observation) ?? (etcd && inCondition(etcd.observation.operator));
}

export const saysSlow = /FSyncController|disk metrics exceeded/;

function inClusterOperator({ platform: { clusterOperators } }: Observation): Evidence | undefined {
  const operators = valueOf(clusterOperators) ?? 'none';
  const said = operators === 'none' ? undefined : operators.find(({ name }) => name === 'etcd')?.message;
  return said && saysSlow.test(said) ? { fact: said, source: clusterOperators.source } : undefined;
}

function inCondition(operator: Reading<EtcdOperator>): Evidence | undefined {
  const said = valueOf(operator)?.conditions.find(
    ({ type, status }) => saysSlow.test(type) && status === 'True',
  );
  return said && { fact: `${said.type}: ${said.message}`, source: operator.source };
}
