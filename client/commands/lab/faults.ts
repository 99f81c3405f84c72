import type { Fault } from '../../../lab/faults/index.ts';
import type { Lab } from '../../../lab/lab.ts';
import type { CprCommand, Declare } from '../../declare-command.ts';
import { failure } from '../../failure.ts';
import { knownNames } from '../../render/known-names.ts';
import { printResult } from '../../terminal/output.ts';
import { asLabFailure, progressOf } from './lab-work.ts';
import { renderFaults } from './render.ts';
import { requireLab, requireNode } from './running-lab.ts';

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
    .examples(
      ['cpr lab break kubelet-anonymous master-1', 'Break the kubelet credentials on master-1'],
      ['cpr diagnose lab', 'Then diagnose the fault'],
    )
    .handle(async (context, name: string, given: string | undefined, options: { node?: string }) => {
      const { fault, lab: running, node } = await requireTarget(name, given, options.node);
      await asLabFailure(context.io, () => fault.break(running, node, { progress: progressOf(context) }));
      await printResult(context, {
        data: { fault: name, node, symptom: fault.symptom },
        text: () => `${node} is broken: ${fault.symptom}`,
      });
    });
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
      const text = () => `Reverted the fault on ${node}.`;
      await printResult(context, { data: { fault: name, node, healed: true }, text });
    });
};

export const declareFaults: Declare = (lab) => {
  lab
    .command('faults')
    .summary('List the available faults')
    .description(
      'List the available faults and what each one breaks. With -o wide, also show the symptom and how `cpr lab heal` reverts the fault.',
    )
    .examples(['cpr lab faults -o wide', 'List the faults with all details'])
    .handle(async (context) => {
      const { faults } = await import('../../../lab/faults/index.ts');
      const data = faults.map(({ name, sentence, symptom, heal }) => ({ name, sentence, symptom, heal }));
      const text = () => renderFaults(data, context.options.output === 'wide');
      await printResult(context, { data: { faults: data }, text });
    });
};

function addTarget(command: CprCommand, node: string): CprCommand {
  return command
    .argument('<fault>', 'Fault name (see `cpr lab faults`)')
    .argument('[node]', `${node} (default: ${DEFAULT_NODE})`)
    .option('--node <name>', 'Same as the node argument');
}

async function requireTarget(name: string, argument?: string, option?: string): Promise<FaultTarget> {
  const { faults } = await import('../../../lab/faults/index.ts');
  const fault = faults.find((each) => each.name === name);
  if (!fault) {
    const names = faults.map((each) => each.name);
    throw failure('UnknownFault', {
      what: `Unknown fault: ${name}.`,
      next: knownNames('faults', name, names),
    });
  }
  const node = chooseNode(argument, option);
  const lab = await requireLab();
  requireNode(lab, node);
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
export function chooseNode(argument: string | undefined, option: string | undefined): string {
  if (argument !== undefined && option !== undefined && argument !== option)
    throw failure('BadUsage', {
      what: `Two different nodes were specified: ${argument} and ${option}.`,
      next: 'Specify only one node.',
    });
  return argument ?? option ?? DEFAULT_NODE;
}
