import { newMasterProof } from '../../run/postconditions/new-master.ts';
import type { Step } from '../../run/step.ts';
import { isMoved, type RebuildParameters } from './parameters.ts';

export type RebuildStepId = 'restore-data' | 'restore-files' | 'renew' | 'start' | 'verify';

type RebuildStep = Step<{ pins: RebuildParameters }, RebuildStepId>;

export const abortMeans = 'the machine stays as it is, and `cpr recover` diagnoses it';

const restoreData: RebuildStep = {
  id: 'restore-data',
  title: "Restore etcd's data",
  text: ({ pins: { backup, machine } }) => ({
    sentence: `Restore etcd's data from ${backup.name}`,
    changes: {
      what: machine.directories.data,
      from: 'empty',
      to: 'a new cluster with one member, at a revision that no client has seen',
    },
    undo: 'the data is deleted',
    proof: `the snapshot has the SHA-256 ${backup.snapshot.sha256}`,
  }),
  script: 'restore-data.sh',
};

const restoreFiles: RebuildStep = {
  id: 'restore-files',
  title: 'Restore the manifests, keys and configuration',
  text: ({ pins: { backup, machine } }) => ({
    sentence: `Restore the manifests, keys and configuration of ${backup.node}`,
    changes: {
      what: "/etc/kubernetes, the files that the manifests name, and the kubelet's configuration",
      from: 'as on the blank machine',
      to: `as in the backup, for the Node ${machine.name}`,
    },
    undo: 'the files are removed',
    proof: 'the files arrived intact, and the kubelet is stopped',
  }),
  script: 'install-files.sh',
};

const renew: RebuildStep = {
  id: 'renew',
  title: 'Renew the expired and expiring certificates',
  when: ({ pins: params }) => params.renew.length > 0,
  text: ({ pins: params }) => ({
    sentence: 'Renew the expired and expiring certificates with kubeadm',
    changes: { what: params.renew.join(', '), from: 'as in the backup', to: 'renewed, with the same names' },
    undo: 'they are removed with the other files',
    proof: 'each is valid under its CA',
  }),
  script: 'renew-certificates.sh',
};

const start: RebuildStep = {
  id: 'start',
  title: ({ pins: params }) => `Start the control plane${isMoved(params) ? ' at its new address' : ''}`,
  text: ({ pins: params }) => {
    const { oldAddress, machine } = params;
    return {
      sentence: 'Start the control plane, after checking again that the old one does not respond',
      changes: [
        ...(isMoved(params)
          ? [
              {
                what: "the address in the certificates, the configuration and kubeadm's ConfigMaps",
                from: oldAddress,
                to: machine.address,
              },
            ]
          : []),
        { what: 'the kubelet', from: 'stopped', to: 'running, with a new client certificate' },
        { what: 'pods that were created after the backup', from: 'running', to: 'stopped by their kubelets' },
      ],
      risk: 'irreversible',
      pointOfNoReturn: true,
      proof: 'the kubelet has started',
    };
  },
  script: 'commit-rebuild.sh',
  alsoRuns: [
    'probe-ports.sh',
    'back-up-certificates.sh',
    'change-address.sh',
    'renew-kubelet.sh',
    'update-config-maps.sh',
  ],
};

const verify: RebuildStep = {
  id: 'verify',
  title: 'Verify the control plane',
  verifies: true,
  text: () => ({ sentence: 'Verify the control plane', proof: newMasterProof }),
  advice: ({ pins: params }) =>
    `Check that ${params.endpoint} leads to ${params.machine.address}, and run \`cpr diagnose\` for the current error. Then retry.`,
};

export const rebuildSteps: readonly RebuildStep[] = [restoreData, restoreFiles, renew, start, verify];
