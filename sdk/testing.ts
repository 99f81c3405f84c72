import { fileURLToPath } from 'node:url';
import { decideLoaded, type LoadedRunbook } from '../activities/scripted/catalog.ts';
import { requireEtcd } from '../activities/simulator/etcd/state.ts';
import {
  type PracticeFault,
  type PracticeFaultName,
  practiceFaults,
} from '../activities/simulator/faults.ts';
import { newCluster } from '../activities/simulator/file.ts';
import { observeWithHosts } from '../activities/simulator/observe-hosts.ts';
import type { Observation } from '../domain/cluster/observation.ts';
import { ifDefined } from '../domain/if-defined.ts';
import { onPlatform } from '../domain/platform/index.ts';
import type { PlatformName } from '../domain/platform/platform.ts';
import { defaultPolicy } from '../domain/run/policy/policy.ts';
import { evaluateConditions, type ScriptResults } from '../domain/run/scripted/conditions.ts';
import { withGatheredFields } from '../domain/run/scripted/observation.ts';
import type { ParameterValues } from '../domain/run/scripted/parameters.ts';
import { conditionsOnOthers, stepsOf } from '../domain/run/scripted/structure.ts';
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
  return withGatheredFields(observeWithHosts(cluster, now));
}

/** `true` if the condition holds, and otherwise the reason that its script would print. */
export type ScriptResult = true | string;

export interface TestOptions {
  /** Like `--node`. */
  node?: string;
  /** Chooses among several runbooks in the module. */
  name?: string;
  /** Like `--param`. */
  parameters?: ParameterValues;
  /** The result of each script condition, by its file name. */
  scripts?: Record<
    string,
    ScriptResult | ((call: { node: string; args: readonly string[] }) => ScriptResult)
  >;
}

/** Loads a runbook's module as the worker does, and returns its plan or refusal. Runs no script. */
export function planRunbook(module: URL, observation: Observation, options: TestOptions = {}): Verdict {
  return decide(load(module, options), observation, options);
}

export interface UnmetCondition {
  /** The ID in the plan, such as `verify-healthy-master-0`. */
  step: string;
  /** The master on which the condition does not hold. */
  node: string;
  description: string;
  reason: string;
}

/**
 * Makes the plan for `before`, and evaluates the conditions of its steps on `after`. Returns those that would block the
 * run: `until` and `checkOthers`, also that of a rollback. Throws if there is no plan, or if a condition throws.
 */
export function unmetConditions(
  module: URL,
  { before, after }: { before: Observation; after: Observation },
  options: TestOptions = {},
): UnmetCondition[] {
  const runbook = load(module, options);
  // `scripts` describes the cluster after the steps, when a preflight check need not hold any longer.
  const verdict = decide(runbook, before, options, () => true);
  if (verdict.kind !== 'proceed') throw new Error(`There is no plan: ${verdict.because}`);
  const { actions, parameters = {} } = verdict.plan.pins;
  const context = { parameters, scriptResults: resultsIn(options) };
  const observation = withGatheredFields(after);
  return Object.entries(actions).flatMap(([key, action]) => {
    const step = stepsOf(runbook.definition).find(({ id }) => id === action.step)!;
    const isVerification = step.kind === 'verify';
    const conditions = isVerification
      ? step.until
      : conditionsOnOthers(step, 'run').concat(conditionsOnOthers(step, 'rollback'));
    const masters = observation.masters.filter(({ name }) => (name === action.node) === isVerification);
    const id = `${isVerification ? 'verify' : 'run'}-${key}`;
    return masters.flatMap((master) =>
      conditions.flatMap((condition) =>
        evaluateConditions([condition], master, observation, context).missing.map((reason) => ({
          step: id,
          node: master.name,
          description: condition.description,
          reason,
        })),
      ),
    );
  });
}

function load(module: URL, { name }: TestOptions): LoadedRunbook {
  const all = loadModule(fileURLToPath(module));
  const [runbook, other] = all.filter((each) => each.name === (name ?? each.name));
  if (!runbook || other) throw new Error(`Set name to one of: ${all.map((each) => each.name).join(', ')}`);
  return runbook;
}

function decide(
  runbook: LoadedRunbook,
  observation: Observation,
  options: TestOptions,
  scriptResults = resultsIn(options),
) {
  const { node, parameters } = options;
  const request = {
    cluster: observation.cluster,
    requester: 'test',
    origin: 'cli',
    ...ifDefined({ node, parameters }),
  } as const;
  const input = { observation, request, policy: defaultPolicy, runId: 'test', now: observation.at };
  return decideLoaded(runbook, input, scriptResults);
}

/** A script without a result is an error, so that a test cannot pass by leaving it out. */
function resultsIn({ scripts = {} }: TestOptions): ScriptResults {
  return ({ script, args = [] }, node) => {
    const result = scripts[script];
    if (result === undefined)
      throw new Error(`the test does not say what ${script} reports: add it to \`scripts\``);
    return typeof result === 'function' ? result({ node, args }) : result;
  };
}
