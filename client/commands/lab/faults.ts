import { InvalidArgumentError } from 'commander';
import type { Fault } from '../../../lab/faults/index.ts';
import type { Lab } from '../../../lab/lab.ts';
import type { CprCommand, Declare } from '../../declare-command.ts';
import { failure } from '../../failure.ts';
import { knownNames } from '../../render/known-names.ts';
import { printResult } from '../../terminal/output.ts';
import { progressOf } from '../../terminal/show-progress.ts';
import { asLabFailure, loadLab, requireLab, requireNode } from './lab-work.ts';
import { renderFaults } from './render.ts';

const DEFAULT_NODE = 'master-1';

interface FaultTarget {
  fault: Fault;
  lab: Lab;
  node: string;
}

export const declareBreak: Declare = (lab) => {
  const command = lab
    .command('break')
    .summary('Inject a fault into a node')
    .description('Inject a fault into a node and wait until its symptom appears.');
  addTarget(command, 'Node to break')
    .option(
      '--seed <number>',
      'Number that selects which mistake the fault random-edit makes (default: 0)',
      parseSeed,
    )
    .examples(
      ['cpr lab break kubelet-anonymous master-1', 'Break the kubelet credentials on master-1'],
      ['cpr diagnose lab', 'Then diagnose the fault'],
      ['cpr lab break random-edit --seed 7', 'Make a mistake in a file of a kubeadm master'],
    )
    .handle(
      async (context, name: string, given: string | undefined, options: { node?: string; seed?: number }) => {
        const { fault, lab: running, node } = await requireTarget(name, given, options.node);
        const faultOptions = { progress: progressOf(context), seed: options.seed };
        await asLabFailure(context.io, () => fault.break(running, node, faultOptions));
        await printResult(context, {
          data: { fault: name, node, symptom: fault.symptom },
          text: () => `${fault.onAllMasters ? 'The control plane' : node} is broken: ${fault.symptom}`,
        });
      },
    );
};

export const declareHeal: Declare = (lab) => {
  const command = lab
    .command('heal')
    .summary('Revert a fault without a recovery')
    .description(
      'Forcibly revert a fault, using a backup stored outside the node. Use this to reset the lab after an experiment; it does not run a recovery.',
    );
  addTarget(command, 'Node to repair')
    .examples(['cpr lab heal kubelet-anonymous master-1', 'Revert the fault on master-1'])
    .handle(async (context, name: string, given: string | undefined, options: { node?: string }) => {
      const { fault, lab: running, node } = await requireTarget(name, given, options.node);
      const progress = progressOf(context);
      await asLabFailure(context.io, () => fault.healByForce(running, node, { progress }));
      const text = () => `Reverted the fault on ${fault.onAllMasters ? 'all masters' : node}.`;
      await printResult(context, { data: { fault: name, node, healed: true }, text });
    });
};

export const declareFaults: Declare = (lab) => {
  lab
    .command('faults')
    .summary('List the available faults')
    .description(
      'List the faults of the running lab, or of all labs if none is running, and what each one breaks. With -o wide, also show the symptom and how `cpr lab heal` reverts the fault.',
    )
    .examples(['cpr lab faults -o wide', 'List the faults with all details'])
    .handle(async (context) => {
      const { faultsOf, openLab } = await loadLab();
      const data = faultsOf(await asLabFailure(context.io, () => openLab())).map(
        ({ name, sentence, symptom, heal }) => ({ name, sentence, symptom, heal }),
      );
      const text = () => renderFaults(data, context.options.output === 'wide');
      await printResult(context, { data: { faults: data }, text });
    });
};

function parseSeed(value: string): number {
  if (/^\d{1,15}$/.test(value)) return Number(value);
  throw new InvalidArgumentError('Expected a whole number.');
}

function addTarget(command: CprCommand, node: string): CprCommand {
  return command
    .argument('<fault>', 'Fault name (see `cpr lab faults`)')
    .argument('[node]', `${node} (default: ${DEFAULT_NODE}, or the only master)`)
    .option('--node <name>', 'Same as the node argument');
}

async function requireTarget(name: string, argument?: string, option?: string): Promise<FaultTarget> {
  const { faultsOf, whyNotApplicable } = await loadLab();
  const names = faultsOf().map((each) => each.name);
  if (!names.includes(name))
    throw failure('UnknownFault', {
      what: `Unknown fault: ${name}.`,
      next: knownNames('faults', name, names),
    });
  // Report conflicting node names as a usage error, even if no lab is running.
  chooseNode(argument, option);
  const lab = await requireLab();
  const fault = faultsOf(lab).find((each) => each.name === name);
  const node = chooseNode(argument, option, lab.masters.length === 1 ? lab.masters[0] : fault?.onlyOn);
  requireNode(lab, node);
  const why = whyNotApplicable(lab, name, node);
  if (why !== undefined || !fault) {
    const next = fault ? 'Omit the node.' : 'Run `cpr lab faults` to list the faults of this lab.';
    throw failure('BadUsage', { what: why ?? `This lab has no fault ${name}.`, next });
  }
  requireApplicableFault(lab, node, fault);
  return { fault, lab, node };
}

/** A worker node has a kubelet but no control plane components to break. */
export function requireApplicableFault(
  { masters, workers }: Pick<Lab, 'masters' | 'workers'>,
  node: string,
  { name, onWorkers }: Pick<Fault, 'name' | 'onWorkers'>,
): void {
  if (onWorkers || !workers.includes(node)) return;
  throw failure('BadUsage', {
    what: `${name} applies only to masters, and ${node} is a worker node.`,
    next: `Specify a master: ${masters.join(', ')}.`,
  });
}

/** The node can be given as an argument or as an option. */
export function chooseNode(
  argument: string | undefined,
  option: string | undefined,
  fallback = DEFAULT_NODE,
): string {
  if (argument !== undefined && option !== undefined && argument !== option)
    throw failure('BadUsage', {
      what: `Two different nodes were specified: ${argument} and ${option}.`,
      next: 'Specify only one node.',
    });
  return argument ?? option ?? fallback;
}
