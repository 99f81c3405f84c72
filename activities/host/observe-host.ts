import type { HostState } from '../../domain/cluster/host.ts';
import type { Programs } from '../../domain/cluster/programs.ts';
import type { NodeTransport } from '../connections/node/transport.ts';
import { parseHost } from './parse-host.ts';
import { parsePrograms } from './parse-programs.ts';

export interface HostObservation {
  host: HostState;
  programs: Programs;
}

/** Throws the transport's errors, or an Error that names a missing or invalid key. */
export async function observeHost(
  transport: NodeTransport,
  node: string,
  options: { signal: AbortSignal; timeoutMs: number },
): Promise<HostObservation> {
  const sentMs = Date.now();
  const values = await transport.run({
    node,
    script: 'observe-host.sh',
    runId: 'observe',
    args: [node],
    ...options,
  });
  const host = parseHost(values, { sentMs, receivedMs: Date.now() });
  return { host, programs: parsePrograms(values, host.units) };
}
