import { join } from 'node:path';
import { injectFault } from '../../../simulator/practice.ts';
import { type DemoEnvironment, type DemoEnvironmentOptions, withTemporal } from './environment.ts';
import { writeDemoInventory } from './inventory.ts';

const CLUSTER = 'simulated-prod';

/** Runs the demo without a lab: the control plane is simulated in a file, and everything else is real. */
export function withSimulatedEnvironment<T>(
  options: DemoEnvironmentOptions,
  runScenario: (stage: DemoEnvironment) => Promise<T>,
): Promise<T> {
  const { scenario, signal } = options;
  return withTemporal(
    options,
    async (directory) => {
      const path = join(directory, 'practice.db');
      if (scenario) await injectFault({ path, signal }, scenario.fault, scenario);
      const inventory = await writeDemoInventory(directory, CLUSTER, { simulated: path, approvals: 'open' });
      return { cluster: CLUSTER, inventory };
    },
    runScenario,
  );
}
