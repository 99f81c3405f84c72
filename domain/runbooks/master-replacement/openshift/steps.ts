import {
  allCertsSecret,
  certificateSecrets,
  etcdNamespace,
  overrideKey,
} from '../../../cluster/etcd/names.ts';
import type { MasterEntry } from '../../../cluster/master-entry.ts';
import type { ActivityResult } from '../../../run/activities.ts';
import { type StepTimeouts, upTo } from '../../../run/context.ts';
import type { ReplacementContext, ReplacementStep } from '../context.ts';
import { pauseRemediators, resumeRemediators, snapshotSteps } from '../steps.ts';
import type { NewNodeInput, ProvisionParameters } from './parameters.ts';

type Context = ReplacementContext<ProvisionParameters>;
type ProvisionStep = ReplacementStep<ProvisionParameters>;

const inputOf = ({ plan: { cluster, pins } }: Context) => ({ cluster, pins });
/** The step that finds the Node cannot be skipped. */
const withNode = (context: Context): NewNodeInput => ({ ...inputOf(context), node: context.memory.node! });

/** As in EtcdRecovery: one rollout before the promotion, and two after it. */
const settleMinutes = 60;
/** The person may have replaced a machine that did not work. */
const retryFrom = { from: ['await-new-node'] };

const removeMember: ProvisionStep = {
  id: 'remove-dead-member',
  title: 'Remove the old member',
  text: ({ pins: { target, executor, clusterId } }) => ({
    sentence: `Remove the old member of ${target.node} through ${executor.node}, if it is still listed`,
    changes: target.member
      ? {
          what: `member ${target.member.id} of cluster ${clusterId}, peer URL ${target.member.peerUrls.join(', ')}`,
          from: 'listed, not responding',
          to: 'removed; its ID is never reused',
        }
      : [],
    risk: 'irreversible',
    pointOfNoReturn: true,
    proof: 'no member lists the old one',
  }),
  script: 'change-member.sh',
  async run(context) {
    await context.recheck();
    // If no worker takes it in time, a retry rechecks first.
    const timeouts = { startToCloseTimeout: '4m', scheduleToCloseTimeout: '6m' } as const;
    return await context.pastPointOfNoReturn(
      () => context.activities.removeMember(inputOf(context), timeouts),
      'the old member stays removed, and the health checks are resumed; start again later or, if the operator has added a new master by then, run `cpr setup`',
    );
  },
};

const awaitDeletion: ProvisionStep = {
  id: 'await-deletion',
  title: 'Wait for you to delete the old master',
  verifies: true,
  text: ({ pins: { target, oldMachine } }) => ({
    sentence: `Wait for you to delete the old master: ${oldMachine ? `Machine ${oldMachine.name} and ` : ''}Node ${target.node}`,
    proof: 'the old Node and its Machine are gone',
  }),
  async run(context) {
    await context.waitForPerson((timeouts) =>
      context.activities.awaitOldNodeGone(inputOf(context), timeouts),
    );
    return { changed: false, sentence: `The old Node ${context.plan.target} is gone` };
  },
};

/** Later than in the vendor's procedure, because the operator recreates them while the Node exists. */
const deleteSecrets: ProvisionStep = {
  id: 'delete-secrets',
  title: "Delete the old member's Secrets",
  text: ({ pins: { target } }) => ({
    sentence: "Delete the old member's Secrets, unless a new Node already has its name",
    changes: {
      what: `Secrets ${certificateSecrets(target.node).join(', ')} in ${etcdNamespace}`,
      from: 'unused',
      to: 'deleted',
    },
    undo: 'not needed: the operator issues certificates for every master',
    proof: 'the Secrets are gone, or belong to the new Node',
  }),
  run: (context) => context.activities.retireOldNode(inputOf(context)),
};

const awaitNode: ProvisionStep = {
  id: 'await-new-node',
  title: 'Wait for you to create the new master',
  verifies: true,
  text: () => ({
    sentence: 'Wait for you to create the new master, under any name and address',
    proof: 'there is exactly one new master Node, and it is Ready',
  }),
  async run(context) {
    const node = await context.waitForPerson((timeouts) =>
      context.activities.awaitNewNode(inputOf(context), timeouts),
    );
    context.memory.node = node;
    return { changed: false, sentence: `The new master is ${node.name} at ${node.internalIps.join(', ')}` };
  },
};

/** Never has a host key. `sshHost` stays only with the name, because it may select the key in known_hosts. */
export function entryOf({ pins: { old, target }, node: { name, internalIps } }: NewNodeInput): MasterEntry {
  const { address, apiPort, sshHost } = old.entry;
  return {
    address: internalIps.includes(address) ? address : internalIps[0]!,
    ...(apiPort !== undefined && { apiPort }),
    ...(sshHost !== undefined && name === target.node && { sshHost }),
  };
}

const recordNode: ProvisionStep = {
  id: 'record-new-node',
  title: "Update cpr's list of masters",
  text: ({ pins: { target, old, isRescue } }) => ({
    sentence: "Update cpr's list of masters, and the names in its roles",
    changes: {
      what: isRescue ? "this rescue's state" : 'the inventory',
      from: `${target.node} at ${old.entry.address}`,
      to: "the new Node's name and address; its host key is not trusted",
    },
    undo: 'not needed: the old Node no longer exists',
    proof: 'the worker uses the new entry',
  }),
  script: 'update-roles.sh',
  async run(context) {
    const input = withNode(context);
    const { cluster, pins, node } = input;
    const target = { node: context.memory.recorded ?? pins.target.node };
    const machine = { name: node.name, entry: entryOf(input) };
    const { unsaved, ...result } = await context.activities.recordMaster({
      cluster,
      pins: { ...pins, target, machine },
    });
    context.memory.recorded = node.name;
    context.keep('inventory', unsaved);
    return result;
  },
};

const unblockOperator: ProvisionStep = {
  id: 'unblock-operator',
  title: 'Unblock the etcd operator if needed',
  text: () => ({
    sentence: 'Unblock the etcd operator if it takes the new master for the old one',
    changes: [
      {
        what: `secret ${etcdNamespace}/${allCertsSecret}`,
        from: 'current value',
        to: "without the master's serving key if its certificates do not fit the new Node, so that the operator reissues them",
      },
      {
        what: 'etcds/cluster, forceRedeploymentReason',
        from: 'current value',
        to: 'a new reason if the operator considers etcd installed on the new Node',
      },
      {
        what: `etcds/cluster, key ${overrideKey} in unsupportedConfigOverrides`,
        from: 'current value',
        to: 'true if the quorum guard blocks that revision, until it exists; then exactly as before',
      },
    ],
    risk: 'irreversible',
    undo: 'the key is reverted to its previous value; a watchdog does this at the deadline even if this run cannot',
    proof: 'the operator has a revision to install on the new Node, or has added its member',
  }),
  async run(context) {
    const { needsRevision, ...result } = await context.activities.prepareNewMember(
      withNode(context),
      upTo(8),
    );
    return needsRevision ? await context.bringRevision(withNode(context)) : result;
  },
  rollback: (context) => context.verifyQuorumGuardRestored(),
  alwaysRollBack: true,
  retryFrom,
};

async function verify(
  context: Context,
  check: (
    times: { soakMs: number; timeoutMs: number },
    timeouts: StepTimeouts,
  ) => Promise<{ proofs: string[] }>,
): Promise<ActivityResult & { proofs: string[] }> {
  const { soakMs } = context;
  const minutes = settleMinutes + Math.ceil(soakMs / 60_000);
  const { proofs } = await context.abortable(() =>
    check({ soakMs, timeoutMs: minutes * 60_000 }, upTo(minutes + 2)),
  );
  return { changed: false, sentence: `Verified: ${proofs.join('; ')}`, proofs };
}

const verifyMember: ProvisionStep = {
  id: 'verify-new-member',
  title: 'Verify the new member',
  verifies: true,
  text: () => ({
    sentence: 'Verify the new member through the API and the other masters',
    proof:
      'every other member reaches a voter on the new Node, the etcd operator has settled, and no override remains',
  }),
  run: (context) =>
    verify(context, (times, timeouts) =>
      context.activities.verifyNewMember({ ...withNode(context), ...times }, timeouts),
    ),
  advice: () =>
    "Check the installer and etcd pods (oc get pods -n openshift-etcd -o wide). With the Machine API, the operator adds a member only if a Machine has the new Node's address. Then retry to keep waiting.",
  retryFrom,
};

const verifyOperators: ProvisionStep = {
  id: 'verify-operators',
  title: 'Verify the other operators',
  verifies: true,
  text: () => ({
    sentence: 'Verify the other operators and their pods on the new master',
    proof: 'static pods at their latest revision, ClusterOperators available and not degraded',
    skipMeans: 'etcd is healthy, but you must check the other operators manually.',
  }),
  async run(context) {
    const { cluster, node } = withNode(context);
    const { sentence } = await verify(context, (times, timeouts) =>
      context.activities.verifyPlatform({ cluster, node: node.name, ...times }, timeouts),
    );
    // The outcome keeps the evidence about etcd.
    return { changed: false, sentence };
  },
  advice: () =>
    'The new member is healthy. Retry to keep waiting, or skip if an operator was already degraded.',
};

export const provisionSteps: readonly ProvisionStep[] = [
  ...snapshotSteps,
  pauseRemediators,
  removeMember,
  awaitDeletion,
  deleteSecrets,
  awaitNode,
  recordNode,
  unblockOperator,
  verifyMember,
  verifyOperators,
  resumeRemediators,
];
