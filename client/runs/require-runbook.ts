import {
  type DeclaredParameters,
  type ParameterValues,
  resolveParameters,
} from '../../domain/run/scripted/parameters.ts';
import { recoveries } from '../../domain/runbooks/index.ts';
import { withPeriod } from '../../domain/text.ts';
import { failure } from '../failure.ts';
import type { Gateway } from '../gateway.ts';
import { knownNames } from '../render/known-names.ts';

/**
 * Returns the parameters of a runbook, and throws if it does not exist. A run of a runbook that no worker has would
 * hold the cluster's lock without making progress. Only a custom runbook needs a connection and a worker.
 */
export async function requireRunbook(
  connect: () => Promise<Gateway>,
  cluster: string,
  name: string,
  signal = new AbortController().signal,
): Promise<DeclaredParameters> {
  const builtIn = recoveries.map((runbook) => runbook.name);
  if (builtIn.includes(name)) return {};
  const gateway = await connect();
  const { names, errors, parameters } = await gateway.customRunbooks(cluster, { timeoutMs: 20_000, signal });
  if (names.includes(name)) return parameters?.[name] ?? {};
  throw failure('BadUsage', {
    what: [`Unknown runbook: ${name}.`, ...errors.map((error) => `On the worker, ${error}.`)].join(' '),
    next: knownNames('runbooks', name, [...new Set([...names, ...builtIn])]),
  });
}

/**
 * Adds the defaults, or throws. The run checks the values too, but by then Temporal has stored them. Returns undefined
 * if the runbook has no parameters.
 */
export function requireParameters(
  runbook: string,
  declared: DeclaredParameters,
  given: Readonly<Record<string, unknown>> | undefined,
): ParameterValues | undefined {
  const resolved = resolveParameters(declared, given);
  if ('values' in resolved) return Object.keys(declared).length > 0 ? resolved.values : undefined;
  const list = Object.entries(declared).map(([name, { description, default: value }]) => {
    const note = value === undefined ? 'required' : `default: ${value}`;
    return `${name} (${note}): ${withPeriod(description)}`;
  });
  throw failure('BadUsage', {
    what: withPeriod(`Invalid parameters for ${runbook}: ${resolved.errors.join('; ')}`),
    next:
      list.length === 0
        ? `${runbook} has no parameters.`
        : `Give each as --param NAME=VALUE. ${list.join(' ')}`,
  });
}
