import type { RunRef } from '../../../domain/run/activities.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import type { NodeScriptCall } from '../../connections/node/transport.ts';

/** Runs a node script. `changed` is false if the script is read-only or its change was already in place. */
export async function runScript(
  { transport, signal }: Pick<ClusterAccess, 'transport' | 'signal'>,
  { node, runId }: Pick<RunRef, 'node' | 'runId'>,
  script: NodeScriptCall['script'],
  args: string[] = [],
  options: Pick<NodeScriptCall, 'input' | 'timeoutMs'> = {},
): Promise<{ changed: boolean; values: Record<string, string> }> {
  const values = await transport.run({ node, runId, script, args: [node, ...args], signal, ...options });
  return { changed: values['changed'] === 'yes', values };
}
