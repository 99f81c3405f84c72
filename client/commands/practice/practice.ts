import { InvalidArgumentError } from 'commander';
import type { Declare } from '../../declare-command.ts';

const CLUSTER = 'Name of a practice cluster from the inventory';

export const declarePractice: Declare = (parent) => {
  const practice = parent
    .command('practice')
    .summary('Inject faults into a practice cluster')
    .description(
      'Rehearse runbooks on a practice cluster, whose masters are simulated in a file. These commands change only that file, so run them on the machine of the worker. They refuse a real cluster.\n\nTo create a practice cluster, see `cpr explain practice`.',
    )
    .examples(
      ['cpr practice break simulated-prod etcd-data-lost', 'Break an etcd member'],
      ['cpr practice fail simulated-prod 3', 'Make step 3 of the recovery fail'],
    );
  for (const declare of [declareFaults, declareBreak, declareFail, declareHeal]) declare(practice);
};

const declareFaults: Declare = (practice) => {
  practice
    .command('faults')
    .summary('List the faults and their runbooks')
    .description('List the faults of practice clusters, and the runbook that repairs each one.')
    .examples(['cpr practice faults', 'List the faults'])
    .handle(async (context) => (await import('./run-practice.ts')).listFaults(context));
};

const declareBreak: Declare = (practice) => {
  practice
    .command('break')
    .summary('Inject a fault')
    .description('Reset a practice cluster and inject a fault. With --add, keep its current state instead.')
    .argument('<cluster>', CLUSTER)
    .argument('<fault>', 'Fault name (see `cpr practice faults`)')
    .argument('[node]', 'Master to break (default: master-1)')
    .option('--add', 'Keep the current faults and the changes of an open recovery')
    .examples(
      ['cpr practice break simulated-prod kubelet-hung', 'Hang the kubelet on master-1'],
      ['cpr practice break simulated-prod node-off master-2 --add', 'Also power off master-2'],
    )
    .handle(
      async (context, cluster: string, fault: string, node: string | undefined, { add }: { add?: true }) =>
        (await import('./run-practice.ts')).breakCluster(context, cluster, { fault, node, add }),
    );
};

const declareFail: Declare = (practice) => {
  practice
    .command('fail')
    .summary('Make a step of a recovery fail')
    .description(
      'Make a step of the open or the next recovery fail, to rehearse `cpr resolve`. If that step is already done or does not access the cluster, the next one fails.',
    )
    .argument('<cluster>', CLUSTER)
    .argument('[step]', 'Number of the step in the plan, or its ID (default: the next step)')
    .option('--times <count>', 'Number of attempts that fail', parseCount, 1)
    .examples(
      ['cpr practice fail simulated-prod 4', 'Step 4 fails, and a retry succeeds'],
      ['cpr practice fail simulated-prod restart --times 2', 'The first retry also fails'],
    )
    .handle(async (context, cluster: string, step: string | undefined, { times }: { times: number }) =>
      (await import('./run-practice.ts')).makeStepFail(context, cluster, step, times),
    );
};

const declareHeal: Declare = (practice) => {
  practice
    .command('heal')
    .summary('Remove all faults without a recovery')
    .description('Reset a practice cluster to three healthy masters, with no failing step.')
    .argument('<cluster>', CLUSTER)
    .examples(['cpr practice heal simulated-prod', 'Reset the cluster'])
    .handle(async (context, cluster: string) => (await import('./run-practice.ts')).heal(context, cluster));
};

function parseCount(value: string): number {
  if (/^[1-9]\d{0,2}$/.test(value)) return Number(value);
  throw new InvalidArgumentError('Expected a number from 1 to 999.');
}
