import { isIP } from 'node:net';
import { bech32 } from '@scure/base';
import { z } from 'zod';
import { defaultEtcdPolicy, type SnapshotRetention } from '../../domain/etcd-recovery/policy.ts';
import { defaultPolicy } from '../../domain/run/policy.ts';
import { durationExamples, parseDuration } from './duration.ts';
import { refuseUnclear, siteKeys, siteKeysOfCluster } from './site-schema.ts';

/**
 * The inventory as people write it. docs/configuration.md explains every key, and a test checks that none is missing
 * there. Messages only say what was expected; `problems.ts` adds file, line, path and the value.
 */

const dnsLabels = /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/;

/** A cluster's name becomes part of workflow ids, task queues and paths. */
const clusterName = z
  .string()
  .max(63, 'expected at most 63 characters')
  .regex(dnsLabels, 'expected a name of lower-case letters, digits, dots and dashes');

const nodeName = z
  .string()
  .max(253, 'expected at most 253 characters')
  .regex(dnsLabels, 'expected the name of the Node object: lower-case letters, digits, dots and dashes');

const text = z.string('expected a text').trim().min(1, 'expected a text that is not empty');
const path = z.string('expected the path of a file').min(1, 'expected the path of a file');

function duration({ min, max }: { min: string; max: string }) {
  const [leastMs, mostMs] = [parseDuration(min) ?? 0, parseDuration(max) ?? 0];
  return z.string(`expected ${durationExamples}`).transform((written, context) => {
    const ms = parseDuration(written);
    if (ms === undefined) context.addIssue(`expected ${durationExamples}`);
    else if (ms < leastMs || ms > mostMs) context.addIssue(`expected a duration from ${min} to ${max}`);
    return ms ?? 0;
  });
}

const voteCount = z
  .number('expected a number of approvers')
  .int('expected a whole number of approvers')
  .min(1, 'expected at least 1: every plan needs an approval')
  .max(9, 'expected at most 9');

const votes = z.strictObject({
  reversible: voteCount.default(defaultPolicy.votes.reversible),
  irreversible: voteCount.default(defaultPolicy.votes.irreversible),
  breakGlass: voteCount.default(defaultPolicy.votes.breakGlass),
});

const etcd = z.strictObject({
  seenFor: duration({ min: '0s', max: '1h' }).default(defaultEtcdPolicy.seenForMs),
  quorumAwayFor: duration({ min: '0s', max: '1h' }).default(defaultEtcdPolicy.quorumAwayForMs),
  operatorGrace: duration({ min: '0s', max: '1d' }).default(defaultEtcdPolicy.operatorGraceMs),
  rollOutStandstill: duration({ min: '30s', max: '1d' }).default(defaultEtcdPolicy.rollOutStandstillMs),
  patience: duration({ min: '0s', max: '1d' }).default(defaultEtcdPolicy.patienceMs),
  machinePatience: duration({ min: '0s', max: '1d' }).default(defaultEtcdPolicy.machinePatienceMs),
  raftGap: z
    .number('expected a number of raft entries')
    .int('expected a whole number of raft entries')
    .min(1, 'expected at least 1')
    .max(100_000, 'expected at most 100000')
    .default(defaultEtcdPolicy.raftGapAtMost),
  inPlace: z.boolean('expected true or false').default(defaultEtcdPolicy.inPlace),
});

const policy = z.strictObject({
  gateDeadline: duration({ min: '10s', max: '30d' }).default(defaultPolicy.gateDeadlineMs),
  remindEvery: duration({ min: '10s', max: '30d' }).default(defaultPolicy.remindEveryMs),
  reobserveEvery: duration({ min: '5s', max: '1d' }).default(defaultPolicy.reobserveEveryMs),
  soak: duration({ min: '0s', max: '1d' }).default(defaultPolicy.soakMs),
  damping: duration({ min: '0s', max: '30d' }).default(defaultPolicy.dampingMs),
  votes: votes.prefault({}),
  etcd: etcd.prefault({}),
});

/** A mistyped public key is found here, and not in the middle of a recovery. */
const recipient = z
  .string('expected a public key of age (age1…)')
  .refine(isAgeRecipient, 'expected a public key of age (age1…) without a typing error');

const keepExamples = 'a number of copies from 1 to 1000, or a duration from 1h to 3650d';

/** `5` keeps five copies, `30d` all copies of the last 30 days. */
const keep = z.union([z.number(), z.string()], `expected ${keepExamples}`).transform((written, context) => {
  const kept = keptBy(written);
  if (kept === undefined) context.addIssue(`expected ${keepExamples}`);
  return kept ?? { copies: 1 };
});

const snapshots = z.strictObject({
  directory: z.string('expected the path of a directory').min(1, 'expected the path of a directory'),
  recipient,
  keep: keep.prefault(5),
});

const approvals = z.enum(['open', 'signed'], {
  error: () => 'expected `open` or `signed`, or no such key: then cpr observes and plans, but never acts',
});

const approvers = z.strictObject({ allowedSigners: path, revoked: path.optional() });

const master = z.strictObject({
  address: z
    .string('expected an IP address')
    .refine((written) => isIP(written) !== 0, 'expected an IP address'),
});

const nodeAccess = z.enum(['ssh', 'pod'], { error: () => 'expected `ssh` or `pod`' });

/** A tag may point to another image tomorrow. */
const nodePod = z.strictObject({
  image: z
    .string('expected an image with its digest (…@sha256:…)')
    .regex(/^\S+@sha256:[0-9a-f]{64}$/, 'expected an image with its digest (…@sha256:…)'),
});

const ssh = z.strictObject({ user: text.default('core'), config: path.optional() });

const cluster = z
  .strictObject({
    simulated: path.optional(),
    api: z.strictObject({ kubeconfig: path, context: text.optional() }).optional(),
    ssh: ssh.optional(),
    nodeAccess: nodeAccess.optional(),
    nodePod: nodePod.optional(),
    masters: atLeastOne(z.record(nodeName, master), 'master').superRefine(refuseSharedAddress).optional(),
    approvals: approvals.optional(),
    approvers: approvers.optional(),
    snapshots: snapshots.optional(),
    policy: policy.prefault({}),
    ...siteKeysOfCluster,
  })
  .refine(...neededUnlessSimulated('api'))
  .refine(...neededUnlessSimulated('masters'))
  .superRefine(refuseReachWhenSimulated)
  .superRefine(requireApproversWhenSigned);

export const inventorySchema = z
  .strictObject({
    clusters: atLeastOne(z.record(clusterName, cluster), 'cluster').superRefine(requireSimulatedPrefix),
    ...siteKeys,
  })
  .superRefine(refuseUnclear);

export type WrittenCluster = z.output<typeof cluster>;

function atLeastOne<T extends z.ZodRecord>(record: T, what: string): T {
  return record.refine((entries) => Object.keys(entries).length > 0, `expected at least one ${what}`);
}

/** Two names for one machine would count one healthy master twice. */
function refuseSharedAddress(
  masters: Record<string, { address: string }>,
  context: z.RefinementCtx<Record<string, { address: string }>>,
): void {
  const owners = new Map<string, string>();
  for (const [name, { address }] of Object.entries(masters)) {
    const owner = owners.get(address);
    if (owner === undefined) owners.set(address, name);
    else {
      const message = `expected an address of its own: ${owner} has the same`;
      context.addIssue({ code: 'custom', path: [name, 'address'], message, input: address });
    }
  }
}

type Keys = Record<string, unknown>;

/** Checked even if other keys are wrong, so that all mistakes are shown at once. */
function neededUnlessSimulated(key: string) {
  const holds = (written: Keys) => written['simulated'] !== undefined || written[key] !== undefined;
  const at: PropertyKey[] = [key];
  return [holds, { path: at, error: 'expected a map of keys', when: isMap }] as const;
}

function isMap({ value }: { value: unknown }): boolean {
  return typeof value === 'object' && value !== null;
}

function refuseReachWhenSimulated(written: Keys, context: z.RefinementCtx): void {
  if (written['simulated'] === undefined) return;
  const message = 'expected no such key with `simulated`: a simulated cluster is never connected to';
  for (const key of ['api', 'ssh', 'nodeAccess', 'nodePod', 'masters', 'snapshots'])
    if (written[key] !== undefined) context.addIssue({ code: 'custom', path: [key], message });
}

const simulatedPrefix = 'simulated-';

/**
 * A cluster's name is in everything that is written about it, and in the names of its queue, lock and brake. The prefix
 * keeps anybody from taking a simulated cluster for a real one. A real cluster may have a name with this prefix, too.
 */
function requireSimulatedPrefix(
  clusters: Record<string, { simulated?: string | undefined }>,
  context: z.RefinementCtx<Record<string, unknown>>,
): void {
  for (const [name, { simulated }] of Object.entries(clusters)) {
    if (simulated === undefined || name.startsWith(simulatedPrefix)) continue;
    const message = `expected a name that begins with \`${simulatedPrefix}\` for a cluster that is not real`;
    const issues = [{ code: 'custom' as const, path: [], message, input: name }];
    context.issues.push({ code: 'invalid_key', origin: 'record', path: [name], issues, input: clusters });
  }
}

/** Approvers without `approvals: signed` would make a cluster look protected that is not. */
function requireApproversWhenSigned(
  written: { approvals?: 'open' | 'signed' | undefined; approvers?: unknown },
  context: z.RefinementCtx,
): void {
  const signed = written.approvals === 'signed';
  if (signed === (written.approvers !== undefined)) return;
  const message = signed
    ? 'expected `allowedSigners: FILE`: with `approvals: signed` only the keys in it count'
    : 'expected only with `approvals: signed`: no signature is checked without that';
  context.addIssue({ code: 'custom', path: ['approvers'], message });
}

/** The bytes of each kind of recipient: X25519, post-quantum (`age-keygen -pq`), and the same on a hardware token. */
const recipientBytes: Record<string, number | undefined> = {
  age: 32,
  age1pq: 1216,
  age1tag: 33,
  age1tagpq: 1249,
};

function isAgeRecipient(key: string): boolean {
  const { prefix = '', words = [] } = bech32.decodeUnsafe(key, false) ?? {};
  const isLowerCase = key === key.toLowerCase();
  return isLowerCase && bech32.fromWordsUnsafe(words)?.length === recipientBytes[prefix];
}

function keptBy(written: number | string): SnapshotRetention | undefined {
  if (typeof written === 'number')
    return Number.isInteger(written) && written >= 1 && written <= 1000 ? { copies: written } : undefined;
  const forMs = parseDuration(written);
  const [least, most] = [3_600_000, 3650 * 86_400_000];
  return forMs !== undefined && forMs >= least && forMs <= most ? { forMs } : undefined;
}
