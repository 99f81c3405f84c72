import { newMasterProof } from '../../../run/postconditions/new-master.ts';
import type { Step } from '../../../run/step.ts';
import type { JoinParameters } from '../parameters.ts';
import { type CommonStepId, pauseRemediators, resumeRemediators, snapshotSteps } from '../steps.ts';

export type JoinStepId =
  | CommonStepId
  | 'remove-master'
  | 'record-master'
  | 'copy-files'
  | 'join'
  | 'verify-join';

type JoinStep = Step<{ pins: JoinParameters }, JoinStepId>;

export const abortMeans =
  'a machine that has not finished joining is made blank again, and the other masters keep quorum; the old member and Node stay removed';

const removeMaster: JoinStep = {
  id: 'remove-master',
  title: 'Remove the old member and Node',
  text: ({
    pins: {
      target: { node, member },
      old,
      executor,
      clusterId,
    },
  }) => ({
    sentence: `Remove the old member and Node of ${node} through ${executor.node}`,
    changes: [
      ...(member
        ? [
            {
              what: `member ${member.id} of cluster ${clusterId}, peer URL ${member.peerUrls.join(', ')}`,
              from: 'listed, not responding',
              to: 'removed; its ID is never reused',
            },
          ]
        : []),
      {
        what: `Node ${node}`,
        from: old.uid ? `UID ${old.uid}` : 'absent',
        to: 'deleted, with its labels and taints',
      },
    ],
    risk: 'irreversible',
    pointOfNoReturn: true,
    proof: 'no member lists the old one, and the Node is gone',
  }),
  script: 'change-member.sh',
  alsoRuns: ['delete-node.sh', 'fence-master.sh'],
};

const recordMaster: JoinStep = {
  id: 'record-master',
  title: "Update cpr's list of masters",
  text: ({
    pins: {
      target,
      old,
      machine: { name, entry },
      isRescue,
    },
  }) => ({
    sentence: "Update cpr's list of masters, and the names in its roles",
    changes: {
      what: isRescue ? "this rescue's state" : 'the inventory',
      from: `${target.node} at ${old.entry.address}`,
      to: `${name} at ${describeEntry(entry)}`,
    },
    undo: 'not needed: a later run continues with this machine',
    proof: 'the worker uses the new entry',
  }),
  script: 'update-roles.sh',
};

const copyFiles: JoinStep = {
  id: 'copy-files',
  title: 'Copy the CAs and shared files',
  text: ({ pins: { executor, machine, source } }) => ({
    sentence: `Copy the CAs and shared files from ${executor.node} to ${machine.name}, in memory`,
    target: machine.name,
    changes: {
      what: source.shared.join(', '),
      from: 'as on the blank machine',
      to: `as on ${executor.node}`,
    },
    undo: 'the copies are removed',
    proof: 'the files have the approved hash',
  }),
  script: 'install-files.sh',
  alsoRuns: ['export-files.sh'],
};

const join: JoinStep = {
  id: 'join',
  title: ({ pins: params }) => `Join ${params.machine.name} with kubeadm`,
  text: ({ pins: { executor, machine, peerUrl } }) => ({
    sentence: `Join ${machine.name} with kubeadm, using a temporary bootstrap token and the static pod settings of ${executor.node}`,
    target: machine.name,
    changes: [
      { what: `member at ${peerUrl}`, from: 'absent', to: 'a learner, then a voter' },
      { what: `Node ${machine.name}`, from: 'absent', to: 'a control plane node' },
    ],
    undo: 'the member of an unfinished join is removed, and then its Node and files',
    proof: 'kubeadm succeeds, and the token is deleted',
  }),
  script: 'join-master.sh',
  alsoRuns: ['join-token.sh', 'reset-join.sh'],
  advice: ({ pins: params }) =>
    `Fix what the error reports, then retry. Both a retry and an abort first remove the unfinished member, so etcd keeps quorum. Do not power off or reset ${params.machine.name} before that.`,
};

const verify: JoinStep = {
  id: 'verify-join',
  title: 'Verify the new master',
  verifies: true,
  text: ({ pins: { machine } }) => ({
    sentence: `Verify the new master ${machine.name}`,
    target: machine.name,
    proof: newMasterProof,
  }),
  advice: () =>
    'The master has joined. Run `cpr diagnose` to see what it lacks, such as a network plugin, then retry.',
};

export const joinSteps: readonly JoinStep[] = [
  ...snapshotSteps,
  pauseRemediators,
  removeMaster,
  recordMaster,
  copyFiles,
  join,
  verify,
  resumeRemediators,
];

function describeEntry({ address, hostKey }: JoinParameters['machine']['entry']): string {
  return hostKey ? `${address}, host key ${hostKey}` : address;
}
