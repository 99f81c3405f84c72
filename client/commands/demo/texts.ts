import { type PracticeFault, practiceFaults } from '../../../simulator/faults.ts';
import type { Scenario } from './scenario.ts';

export interface Texts {
  title: string;
  introduction: string[];
  opening: string;
  ending: string;
}

const METHOD = 'cpr diagnoses the fault, makes a plan, and waits for approval before it repairs anything.';
const STOP = 'Press Ctrl-C to stop and clean up.';

export function textsOf({ fault, lab }: Scenario): Texts {
  const { runbook }: PracticeFault = practiceFaults[fault];
  const waits =
    runbook === 'EtcdRecovery' || runbook === 'EtcdQuorumRestore'
      ? [
          `Normally, ${runbook} first waits several minutes in case the fault clears by itself. The demo skips that wait.`,
        ]
      : [];
  if (!lab)
    return {
      title: `Demo of ${runbook} on a simulated control plane`,
      introduction: [
        `The three masters are simulated in a file, so nothing real is broken or repaired. The runbook, plan, approval, worker and Temporal are real. ${METHOD}`,
        ...waits,
        `The demo takes about a minute. ${STOP}`,
      ],
      opening: 'Starting a Temporal server and a worker',
      ending: 'Removing the worker, Temporal and the simulated control plane.',
    };
  const cluster =
    lab.platform === 'kubeadm'
      ? 'kubeadm installs a real cluster on this machine.'
      : 'Three masters start on this machine, with real kubelets, etcd and API servers.';
  return {
    title: `Demo of ${runbook}: a real fault on a real control plane`,
    introduction: [
      `${cluster} ${METHOD}`,
      ...waits,
      `The demo takes ${waits.length > 0 ? 'ten or more' : 'a few'} minutes. The first run takes longer because it downloads and builds its dependencies. ${STOP}`,
    ],
    opening: 'Starting a control plane and a Temporal server',
    ending: 'Removing the worker, Temporal and the lab. Build artifacts stay in the cache for the next run.',
  };
}
