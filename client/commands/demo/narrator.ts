import { type PracticeFault, practiceFaults } from '../../../activities/simulator/faults.ts';
import { elapsed } from '../../../lib/progress.ts';
import type { Context } from '../../context.ts';
import { wrap } from '../../render/text.ts';
import { isText, styleOf } from '../../terminal/output.ts';
import type { Scenario } from './scenario.ts';

export interface Narrator {
  /** Starts a numbered section and shows the elapsed time. */
  chapter(title: string): void;
  say(sentence: string): void;
  /** Prints preformatted text, such as a table or a report. */
  show(text: string): void;
  showCommand(command: string): void;
}

const METHOD = 'cpr diagnoses the fault, makes a plan, and waits for approval before it repairs anything.';
const STOP = 'Press Ctrl-C to stop and clean up.';

/** Prints the demo's narration. With `-o json` it goes to stderr, so that stdout has only the final result. */
export function createNarrator(context: Context): Narrator {
  const { io } = context;
  const style = styleOf(context);
  const startedAt = io.now();
  const print = isText(context) ? io.out : io.err;
  let number = 0;
  return {
    chapter(title) {
      number++;
      const heading = style.bold(`${number}. ${title}`);
      const time = style.dim(`at ${elapsed(io.now() - startedAt)}`);
      print(`\n${heading}  ${time}\n`);
    },
    say: (sentence) => print(`${wrap(sentence, '   ', Math.min(io.columns, 80))}\n`),
    show: (text) => print(`${text.trimEnd()}\n`),
    showCommand: (command) => print(`\n   ${style.bold(`$ ${command}`)}\n\n`),
  };
}

interface Texts {
  title: string;
  introduction: string[];
  opening: string;
  ending: string;
}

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
