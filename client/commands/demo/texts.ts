export interface Texts {
  title: string;
  introduction: string[];
  opening: string;
  ending: string;
}

const DURATION =
  'The demo takes a few minutes. The first run takes longer because it downloads and builds its dependencies. Press Ctrl-C ' +
  'to stop and clean up.';

const INCIDENT =
  'The kubelet on one master loses its API server credentials, an incident that once cost an on-call engineer two ' +
  'hours. cpr diagnoses the fault, makes a plan, and waits for approval before it repairs anything.';

export const realTexts: Texts = {
  title: 'Control plane recovery demo: a real fault on a real control plane',
  introduction: [
    `Three masters start on this machine, with real kubelets, etcd and API servers. ${INCIDENT}`,
    DURATION,
  ],
  opening: 'Starting a control plane and a Temporal server',
  ending: 'Removing the worker, Temporal and the lab. Build artifacts stay in the cache for the next run.',
};

export const kubeadmTexts: Texts = {
  ...realTexts,
  title: 'Control plane recovery demo: expired certificates on a kubeadm cluster',
  introduction: [
    'kubeadm installs a real cluster on this machine. Its certificates expire, as they do a year after the last upgrade. ' +
      'cpr diagnoses the fault, makes a plan, and waits for approval before it repairs anything.',
    DURATION,
  ],
};

export const simulatedTexts: Texts = {
  title: 'Control plane recovery demo: simulated control plane',
  introduction: [
    'The three masters are simulated in a file, so nothing real is broken or repaired. The runbook, plan, approval, worker and Temporal ' +
      `are real. ${INCIDENT}`,
    'The demo takes about a minute. Press Ctrl-C to stop and clean up.',
  ],
  opening: 'Starting a Temporal server and a worker',
  ending: 'Removing the worker, Temporal and the simulated control plane.',
};
