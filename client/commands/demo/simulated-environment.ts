import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type DemoEnvironment, type DemoEnvironmentOptions, withTemporal } from './environment.ts';

export const STATE_FILE = 'practice.db';
const CLUSTER = 'simulated-prod';

const INVENTORY = `clusters:
  ${CLUSTER}:
    simulated: ./${STATE_FILE}
    approvals: open
`;

/** Runs the demo without a lab: the control plane is simulated in a file, and everything else is real. */
export function withSimulatedEnvironment<T>(
  options: DemoEnvironmentOptions,
  runScenario: (stage: DemoEnvironment) => Promise<T>,
): Promise<T> {
  return withTemporal(
    options,
    async (directory) => {
      const inventory = join(directory, 'clusters.yaml');
      await writeFile(inventory, INVENTORY);
      return { cluster: CLUSTER, inventory };
    },
    runScenario,
  );
}
