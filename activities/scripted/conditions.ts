import type { ScriptResults } from '../../domain/run/scripted/conditions.ts';
import type { ScriptCondition } from '../../domain/run/scripted/definition.ts';
import { conditionRunner } from '../../domain/run/scripted/plan.ts';
import { messageOf } from '../common/failure.ts';
import { heartbeating } from '../common/heartbeat.ts';
import { redact } from '../common/redact.ts';
import { requireValue } from '../connections/node/script-values.ts';
import type { NodeTransport } from '../connections/node/transport.ts';
import type { LoadedRunbook } from './catalog.ts';
import { type ScriptContext, textToRun } from './script-text.ts';

export interface ConditionContext extends ScriptContext {
  runbook: LoadedRunbook;
  runId: string;
  transport: Pick<NodeTransport, 'run'>;
}

/**
 * Calls `evaluate` with the results of the script conditions that it asks for. Decisions are synchronous, so a first
 * call only collects those conditions, and reports that they hold. If `isFinal` accepts that result, no script runs.
 */
export async function withScriptResults<Result>(
  evaluate: (results: ScriptResults) => Result,
  contextOf: () => ConditionContext,
  isFinal: (result: Result) => boolean = () => false,
): Promise<Result> {
  const byNode = new Map<string, Map<ScriptCondition, true | string>>();
  const first = evaluate((condition, node) => {
    byNode.set(node, (byNode.get(node) ?? new Map()).set(condition, notRun));
    return true;
  });
  if (byNode.size === 0 || isFinal(first)) return first;
  const context = contextOf();
  await heartbeating((signal) =>
    Promise.all(
      [...byNode].map(async ([node, results]) => {
        for (const condition of results.keys())
          results.set(condition, await runCondition(context, condition, node, signal));
      }),
    ),
  );
  return evaluate((condition, node) => byNode.get(node)?.get(condition) ?? notRun);
}

const notRun = 'its script was not run';

/** A script that cannot be run counts as a condition that does not hold. */
async function runCondition(
  context: ConditionContext,
  { script, args = [], timeoutSeconds = 30 }: ScriptCondition,
  node: string,
  signal: AbortSignal,
): Promise<true | string> {
  const { runbook, runId, scripts, transport } = context;
  const name = `${runbook.name}/${script}`;
  try {
    const prepared = textToRun(runbook, name, context);
    if ('changed' in prepared) return `${prepared.changed} has changed since the plan was made`;
    const values = await transport.run({
      node,
      runId,
      script: conditionRunner,
      approved: scripts,
      args: [node, name, String(timeoutSeconds), ...args],
      input: prepared.text,
      timeoutMs: (timeoutSeconds + 20) * 1000,
      signal,
    });
    const exitCode = requireValue(values, 'exitCode');
    if (exitCode === '0') return true;
    if (['124', '137'].includes(exitCode))
      return `${script} timed out or was killed; its limit is ${timeoutSeconds} s`;
    return redact(values['output'] ?? '', 300) || `${script} exited with code ${exitCode}`;
  } catch (error) {
    signal.throwIfAborted();
    return `${script} could not be run: ${messageOf(error)}`;
  }
}
