import type { Duplex } from 'node:stream';
import type { NodeScriptName } from '../../../domain/run/node-scripts.ts';

/** Runs node scripts as root on a cluster's masters, over SSH or in a short-lived pod. Installs nothing on them. */
export interface NodeTransport {
  /**
   * Throws `NodeUnreachable` (no connection, or connection lost), `OutcomeUnknown` (no result, or another script holds
   * the node's lock), `NodeScriptFailed`, `PreconditionFailed` (the script refused, or this worker does not have the
   * approved version) or `UnknownNode`. `classificationOfError` tells why SSH failed.
   */
  run(call: NodeScriptCall): Promise<Record<string, string>>;
  /** Like `run`, for a script that sends a file. When this returns, `body` has received every byte. */
  stream(call: NodeStreamCall): Promise<Record<string, string>>;
  /**
   * Opens a connection to a port on the master's loopback address. Failures are emitted as stream errors. Absent if the
   * transport does not support it.
   */
  dial?: (node: string, port: number) => Duplex;
}

export interface NodeStreamCall extends NodeScriptCall {
  maxBytes: number;
  /** Receives the file in chunks, and its size. Reading pauses while it runs. If it throws, the script is stopped. */
  body: (bytes: Buffer, total: number) => Promise<void>;
  /** Receives what the script says it is doing before it sends the file. */
  onProgress?: (phase: string) => void;
}

export interface NodeScriptCall {
  node: string;
  script: NodeScriptName;
  /** The run that the script belongs to. */
  runId: string;
  /** Never a secret: arguments may be shown in errors. */
  args?: string[];
  /** The only place for secrets. */
  input?: string;
  /** Data for the script to read, over SSH only. Called again for each address that is tried. */
  upload?: () => AsyncIterable<Uint8Array>;
  /** The approved SHA-256 of each script; only a matching version is sent. Defaults to the worker's own version. */
  approved?: Readonly<Record<string, string>>;
  /** See `SshLimits`. */
  needsReason?: boolean;
  timeoutMs?: number;
  signal?: AbortSignal;
}

/** Restricts a transport to the approved scripts. Without a list, any of cpr's scripts can run. */
export function approvedOnly(transport: NodeTransport, approved: NodeScriptCall['approved']): NodeTransport {
  if (approved === undefined) return transport;
  return {
    ...transport,
    run: (call) => transport.run({ ...call, approved }),
    stream: (call) => transport.stream({ ...call, approved }),
  };
}
