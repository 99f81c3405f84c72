import type { Declare } from '../../declare-command.ts';

export const declareDoctor: Declare = (parent) => {
  parent
    .command('doctor')
    .summary('Check that cpr is ready for a recovery')
    .description(
      "Check the prerequisites for a recovery and suggest a fix for each problem. This command is read-only.\n\nThe checks cover the inventory, Temporal and its namespace, the workers, and the size of the fleet against their limits. Each cluster's worker also checks SSH access, host keys, permissions, approvers, snapshots and notifications.\n\nWith more than 10 clusters, each kind of problem is listed once. Use -o wide to see every check.",
    )
    .argument('[cluster]', 'Cluster to check (default: all clusters in the inventory)')
    .examples(
      ['cpr doctor', 'Run all checks'],
      ['cpr doctor prod-eu-1', 'Run the checks for one cluster'],
      ['cpr doctor -o json', 'Print JSON for monitoring (exits with 3 if a check fails)'],
    )
    .handle(async (context, cluster: string | undefined) => {
      const { runDoctor } = await import('./run-doctor.ts');
      return runDoctor(context, cluster);
    });
};
