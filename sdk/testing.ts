import { fileURLToPath } from 'node:url';
import { decideLoaded } from '../activities/scripted/catalog.ts';
import { requireEtcd } from '../activities/simulator/etcd/state.ts';
import {
  type PracticeFault,
  type PracticeFaultName,
  practiceFaults,
} from '../activities/simulator/faults.ts';
import { newCluster } from '../activities/simulator/file.ts';
import { observationOf } from '../activities/simulator/observe.ts';
import type { Observation } from '../domain/cluster/observation.ts';
import { onPlatform } from '../domain/platform/index.ts';
import type { PlatformName } from '../domain/platform/platform.ts';
import { defaultPolicy } from '../domain/run/policy/policy.ts';
import type { Verdict } from '../domain/run/verdict.ts';
import { loadModule } from '../worker/load-runbooks.ts';

/** Observes a simulated cluster of master-0, master-1 and master-2. `faults` has faults of `cpr practice`, by master. */
export function simulateCluster(
  platformName: PlatformName,
  faults: Record<string, PracticeFaultName> = {},
): Observation {
  const now = new Date();
  const cluster = requireEtcd({ ...newCluster('simulated-test', {}), ...onPlatform({ platformName }) });
  const known: Record<PracticeFaultName, PracticeFault> = practiceFaults;
  for (const [node, fault] of Object.entries(faults)) known[fault].inject(cluster, node, now);
  return observationOf(cluster, now);
}

/**
 * Loads a runbook's module as the worker does, and returns its plan or refusal. Runs no script. `node` is `--node`, and
 * `name` chooses among several runbooks in the module.
 */
export function planRunbook(
  module: URL,
  observation: Observation,
  { name, ...target }: { node?: string; name?: string } = {},
): Verdict {
  const all = loadModule(fileURLToPath(module));
  const [runbook, other] = all.filter((each) => each.name === (name ?? each.name));
  if (!runbook || other) throw new Error(`Set name to one of: ${all.map((each) => each.name).join(', ')}`);
  const request = { cluster: observation.cluster, requester: 'test', origin: 'cli', ...target } as const;
  return decideLoaded(runbook, {
    observation,
    request,
    policy: defaultPolicy,
    runId: 'test',
    now: observation.at,
  });
}
