import {
  allCertsSecret,
  certificateSecrets,
  etcdNamespace,
  overrideKey,
} from '../../../cluster/etcd/names.ts';
import type { Step } from '../../../run/step.ts';
import { type CommonStepId, pauseRemediators, resumeRemediators, snapshotSteps } from '../steps.ts';
import type { ProvisionParameters } from './parameters.ts';
import { ocMachineApi } from './waits.ts';

export type ProvisionStepId =
  | CommonStepId
  | 'remove-dead-member'
  | 'delete-machine'
  | 'remove-etcd-hook'
  | 'await-deletion'
  | 'delete-secrets'
  | 'await-new-node'
  | 'record-new-node'
  | 'unblock-operator'
  | 'verify-new-member'
  | 'verify-operators';

type ProvisionStep = Step<{ pins: ProvisionParameters }, ProvisionStepId>;

export const abortMeans =
  'the old member stays removed, and the health checks are resumed; start again later or, if the operator has added a new master by then, run `cpr setup`';

export const abortMeansWithSet =
  'the old member stays removed, and the health checks are resumed; if its Machine was deleted, the set still replaces it; start again later or, if the operator has added a new master by then, run `cpr setup`';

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
};

const deletesMachine: ProvisionStep['when'] = ({ pins: params }) =>
  params.machineSet !== undefined && params.oldMachine !== undefined;

const ifMasterReturned =
  'If the old master is running again, abort. Otherwise, fix the reported error and retry.';

const deleteMachine: ProvisionStep = {
  id: 'delete-machine',
  title: 'Delete the old Machine',
  when: deletesMachine,
  text: ({ pins: { oldMachine } }) => ({
    sentence: 'Delete the old Machine, so that the ControlPlaneMachineSet creates a new one',
    changes: {
      what: `Machine ${oldMachine?.name} with UID ${oldMachine?.uid}`,
      from: 'listed, without an etcd member',
      to: 'deleted; the provider destroys its instance, and deletes its Node',
    },
    risk: 'irreversible',
    proof: 'the Machine is being deleted, or is gone',
  }),
  script: 'change-machine.sh',
  advice: () => ifMasterReturned,
};

const removeEtcdHook: ProvisionStep = {
  id: 'remove-etcd-hook',
  title: 'Remove the etcd hook from the old Machine',
  when: deletesMachine,
  text: ({ pins: { oldMachine } }) => ({
    sentence: 'Remove the etcd hook from the old Machine, unless the etcd operator has done so',
    changes: {
      what: `Machine ${oldMachine?.name}, preDrain hook EtcdQuorumOperator`,
      from: 'blocks the deletion',
      to: "removed if no other member lists one at the Machine's addresses; other hooks stay",
    },
    risk: 'irreversible',
    proof: 'the Machine no longer has that hook',
  }),
  script: 'change-machine.sh',
  advice: () => ifMasterReturned,
};

const awaitDeletion: ProvisionStep = {
  id: 'await-deletion',
  title: ({ pins: params }) =>
    params.machineSet ? 'Wait until the old master is gone' : 'Wait for you to delete the old master',
  verifies: true,
  text: ({ pins: { target, oldMachine, machineSet } }) => {
    const objects = `${oldMachine ? `Machine ${oldMachine.name} and ` : ''}Node ${target.node}`;
    return {
      sentence: machineSet
        ? `Wait until the old master is gone: ${objects}`
        : `Wait for you to delete the old master: ${objects}`,
      proof: 'the old Node and its Machine are gone',
    };
  },
  advice: ({ pins: { machineSet, oldMachine } }) =>
    machineSet &&
    oldMachine &&
    `Check the Machine's events: \`${ocMachineApi} describe machine ${oldMachine.name}\`. Then retry to keep waiting.`,
};

/**
 * This step comes later than in the vendor's procedure, because the operator recreates the Secrets while the Node
 * exists.
 */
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
};

const awaitNode: ProvisionStep = {
  id: 'await-new-node',
  title: ({ pins: params }) =>
    params.machineSet ? 'Wait for the new master' : 'Wait for you to create the new master',
  verifies: true,
  text: ({ pins: params }) => ({
    sentence: params.machineSet
      ? 'Wait for the new master, whose name and address the ControlPlaneMachineSet and the provider choose'
      : 'Wait for you to create the new master, under any name and address',
    proof: 'there is exactly one new master Node, and it is Ready',
  }),
  advice: ({ pins: params }) =>
    params.machineSet &&
    `Check \`${ocMachineApi} describe controlplanemachineset,machines\` and \`oc get csr\`. If the new Machine has failed, fix the cause and delete that Machine, so that the set creates another. Then retry to keep waiting.`,
};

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
};

const verifyMember: ProvisionStep = {
  id: 'verify-new-member',
  title: 'Verify the new member',
  verifies: true,
  text: () => ({
    sentence: 'Verify the new member through the API and the other masters',
    proof:
      'every other member reaches a voter on the new Node, the etcd operator has settled, and no override remains',
  }),
  advice: () =>
    "Check the installer and etcd pods (oc get pods -n openshift-etcd -o wide). With the Machine API, the operator adds a member only if a Machine has the new Node's address. Then retry to keep waiting.",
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
  advice: () =>
    'The new member is healthy. Retry to keep waiting, or skip if an operator was already degraded.',
};

export const provisionSteps: readonly ProvisionStep[] = [
  ...snapshotSteps,
  pauseRemediators,
  removeMember,
  deleteMachine,
  removeEtcdHook,
  awaitDeletion,
  deleteSecrets,
  awaitNode,
  recordNode,
  unblockOperator,
  verifyMember,
  verifyOperators,
  resumeRemediators,
];
