import { isIP } from 'node:net';
import { z } from 'zod';
import { hostKeyPattern, isHostName } from '../../../domain/cluster/master-entry.ts';
import { platformNames } from '../../../domain/platform/platform.ts';
import { defaultEtcdPolicy, defaultPolicy } from '../../../domain/run/policy/policy.ts';
import { accessKeys, defaultKeys } from '../defaults.ts';
import {
  duration,
  file,
  flag,
  signerFiles,
  siteKeys,
  siteKeysOfCluster,
  text,
  validateReferences,
} from './site-schema.ts';
import { requireSnapshotsForBackups, storageKeys } from './storage-schema.ts';

/**
 * The inventory file schema. A test checks that docs/configuration.md covers every key. Messages state only what was
 * expected; `problems.ts` adds the file, line, path and value.
 */

const dnsLabels = /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/;

/** The cluster name becomes part of workflow IDs, task queue names and paths. */
const clusterName = z
  .string('expected a name')
  .max(63, 'expected at most 63 characters')
  .regex(dnsLabels, 'expected a name of lowercase letters, digits, dots and dashes');

const nodeName = z
  .string()
  .max(253, 'expected at most 253 characters')
  .regex(dnsLabels, 'expected the name of the Node object: lowercase letters, digits, dots and dashes');

const approverCount = z
  .number('expected a number of approvers')
  .int('expected a whole number of approvers')
  .min(1, 'expected at least 1: every plan needs an approval')
  .max(9, 'expected at most 9');

const requiredApprovals = z.strictObject({
  reversible: approverCount.default(defaultPolicy.votes.reversible),
  irreversible: approverCount.default(defaultPolicy.votes.irreversible),
  breakGlass: approverCount.default(defaultPolicy.votes.breakGlass),
  quorumRestore: approverCount.exactOptional(),
});

const etcd = z.strictObject({
  seenFor: duration({ min: '0s', max: '1h' }).default(defaultEtcdPolicy.seenForMs),
  quorumAwayFor: duration({ min: '0s', max: '1h' }).default(defaultEtcdPolicy.quorumAwayForMs),
  operatorGrace: duration({ min: '0s', max: '1d' }).default(defaultEtcdPolicy.operatorGraceMs),
  rollOutStandstill: duration({ min: '30s', max: '1d' }).default(defaultEtcdPolicy.rollOutStandstillMs),
  patience: duration({ min: '0s', max: '1d' }).default(defaultEtcdPolicy.patienceMs),
  machinePatience: duration({ min: '0s', max: '1d' }).default(defaultEtcdPolicy.machinePatienceMs),
  raftGap: z
    .number('expected a number of Raft entries')
    .int('expected a whole number of Raft entries')
    .min(1, 'expected at least 1')
    .max(100_000, 'expected at most 100000')
    .default(defaultEtcdPolicy.raftGapAtMost),
  inPlace: flag.default(defaultEtcdPolicy.inPlace),
});

const policy = z.strictObject({
  gateDeadline: duration({ min: '10s', max: '30d' }).default(defaultPolicy.gateDeadlineMs),
  remindEvery: duration({ min: '10s', max: '30d' }).default(defaultPolicy.remindEveryMs),
  reobserveEvery: duration({ min: '5s', max: '1d' }).default(defaultPolicy.reobserveEveryMs),
  soak: duration({ min: '0s', max: '1d' }).default(defaultPolicy.soakMs),
  damping: duration({ min: '0s', max: '30d' }).default(defaultPolicy.dampingMs),
  votes: requiredApprovals.prefault({}),
  etcd: etcd.prefault({}),
});

const approvals = z.enum(
  ['open', 'signed', 'none'],
  'expected `open`, `signed` or `none` (to let cpr observe and plan without making changes)',
);

const master = z.strictObject({
  address: z
    .string('expected an IP address')
    .refine((written) => isIP(written) !== 0, 'expected an IP address'),
  apiPort: z
    .int('expected a port number')
    .refine((port) => port >= 1 && port <= 65_535, 'expected a port number')
    .exactOptional(),
  hostKey: z
    .string('expected a public key')
    .regex(hostKeyPattern, 'expected a key type and a public key, such as `ssh-ed25519 AAAA…`')
    .exactOptional(),
  sshHost: z.string('expected a host name').refine(isHostName, 'expected a host name').exactOptional(),
});

const platform = z.enum(platformNames, 'expected `openshift` or `kubeadm`');

const nodeAccess = z.enum(['ssh', 'pod'], 'expected `ssh` or `pod`');

/** Requires a digest because tags are mutable. */
const nodePod = z.strictObject({
  image: z
    .string('expected an image with its digest (…@sha256:…)')
    .regex(/^\S+@sha256:[0-9a-f]{64}$/, 'expected an image with its digest (…@sha256:…)'),
});

const ssh = z.strictObject({ user: text.default('core'), config: file.exactOptional() });

const cluster = z
  .strictObject({
    simulated: file.exactOptional(),
    platform: platform.exactOptional(),
    managedBy: z.literal('cluster-api', 'expected `cluster-api`').exactOptional(),
    api: z.strictObject({ kubeconfig: file, context: text.exactOptional() }).exactOptional(),
    ssh: ssh.exactOptional(),
    nodeAccess: nodeAccess.exactOptional(),
    nodePod: nodePod.exactOptional(),
    masters: atLeastOne(z.record(nodeName, master), 'master')
      .superRefine(refuseSharedAddress)
      .exactOptional(),
    recordConfiguration: flag.exactOptional(),
    taskQueue: clusterName.exactOptional(),
    approvals: approvals.exactOptional(),
    approvers: signerFiles.exactOptional(),
    ...storageKeys,
    policy: policy.prefault({}),
    ...siteKeysOfCluster,
  })
  .refine(...neededUnlessSimulated('api'))
  .refine(...neededUnlessSimulated('masters'))
  .superRefine(refuseAccessWhenSimulated)
  .superRefine(requireApproversWhenSigned)
  .superRefine(requireSnapshotsForBackups);

/** The values are validated in each cluster that inherits them. */
const defaults = z.strictObject(
  Object.fromEntries(defaultKeys.map((key) => [key, z.unknown().exactOptional()])),
);

export const inventorySchema = z
  .strictObject({
    clusters: z.record(clusterName, cluster).superRefine(requireSimulatedPrefix),
    defaults: defaults.exactOptional(),
    ...siteKeys,
  })
  .superRefine(validateReferences);

export type WrittenCluster = z.output<typeof cluster>;

function atLeastOne<T extends z.ZodRecord>(record: T, what: string): T {
  return record.refine((entries) => Object.keys(entries).length > 0, `expected at least one ${what}`);
}

/** Two names for one address would count one healthy master twice. */
function refuseSharedAddress(masters: Record<string, { address: string }>, context: z.RefinementCtx): void {
  const owners = new Map<string, string>();
  for (const [name, { address }] of Object.entries(masters)) {
    const owner = owners.get(address);
    if (owner === undefined) owners.set(address, name);
    else {
      const message = `expected a unique address (${owner} uses the same one)`;
      context.addIssue({ code: 'custom', path: [name, 'address'], message, input: address });
    }
  }
}

type Keys = Record<string, unknown>;

/** Runs even if other keys are invalid, so that all errors are reported together. */
function neededUnlessSimulated(key: string) {
  const holds = (written: Keys) => written['simulated'] !== undefined || written[key] !== undefined;
  const at: PropertyKey[] = [key];
  return [holds, { path: at, error: 'expected a map of keys', when: isMap }] as const;
}

function isMap({ value }: { value: unknown }): boolean {
  return typeof value === 'object' && value !== null;
}

function refuseAccessWhenSimulated(written: Keys, context: z.RefinementCtx): void {
  if (written['simulated'] === undefined) return;
  const message = 'not allowed with `simulated` (cpr never connects to a simulated cluster)';
  for (const key of accessKeys)
    if (written[key] !== undefined) context.addIssue({ code: 'custom', path: [key], message });
}

const simulatedPrefix = 'simulated-';

/**
 * The cluster name appears in all output and in its queue, lock and pause IDs, so the prefix keeps a simulated cluster
 * from being mistaken for a real one. A real cluster may also use the prefix.
 */
function requireSimulatedPrefix(clusters: Record<string, Keys>, context: z.RefinementCtx): void {
  for (const [name, { simulated }] of Object.entries(clusters)) {
    if (simulated === undefined || name.startsWith(simulatedPrefix)) continue;
    const message = `expected a name that starts with \`${simulatedPrefix}\` for a simulated cluster`;
    const issues = [{ code: 'custom' as const, path: [], message, input: name }];
    context.issues.push({ code: 'invalid_key', origin: 'record', path: [name], issues, input: clusters });
  }
}

/** Listing approvers without `approvals: signed` would make an unprotected cluster look protected. */
function requireApproversWhenSigned(written: Keys, context: z.RefinementCtx): void {
  const signed = written['approvals'] === 'signed';
  if (signed === (written['approvers'] !== undefined)) return;
  const message = signed
    ? 'expected `allowedSigners: FILE` (`approvals: signed` accepts only the keys in that file)'
    : 'allowed only with `approvals: signed` (signatures are not verified otherwise)';
  context.addIssue({ code: 'custom', path: ['approvers'], message });
}
