import { randomBytes } from 'node:crypto';
import { platformOf } from '../../../domain/platform/index.ts';
import type { CommandResult } from '../../../lib/command-limits.ts';
import { failure, failureTypeOf } from '../../failure.ts';
import { codeOf, codeWithHash, scriptText } from '../../node-scripts/scripts.ts';
import { redact } from '../../redact.ts';
import { type CommandLimits, lastLine } from '../bounded-command.ts';
import { type ClusterConnection, masterOf } from '../cluster.ts';
import { type Marker, readResult, type ScriptVerdict } from './script-result.ts';
import { createStreamParts } from './script-stream.ts';
import type { NodeScriptCall, NodeTransport } from './transport.ts';

/** The run ID names a directory that root writes to. */
const runIdPattern = /^[A-Za-z0-9][A-Za-z0-9.-]{0,62}$/;
/** Time until the script's first line of output. Covers connection, host key check, login and sudo. */
const START_TIMEOUT_MS = 10_000;
const SCRIPT_TIMEOUT_MS = 60_000;
const MAX_OUTPUT_BYTES = 8 * 1024 * 1024;
/** Every health check runs these on every master. */
const healthCheckScripts = new Set<NodeScriptCall['script']>(['observe-kubelet.sh', 'observe-host.sh']);

/**
 * Runs a script in a root shell on a master and returns its output. Exit code 255 means no connection or a lost one.
 * An error without a cpr failure type counts as an unreachable node.
 */
export type SendScript = (
  to: Pick<NodeScriptCall, 'node'>,
  text: string,
  limits: CommandLimits,
) => Promise<CommandResult>;

/** Script, marker and error handling shared by all transports. `by` appears in errors: `ssh` or `a pod`. */
export function createScriptTransport(
  cluster: ClusterConnection,
  by: string,
  sendScript: SendScript,
): Pick<NodeTransport, 'run' | 'stream'> {
  function send(
    call: NodeScriptCall,
    marker: Marker,
    output: Pick<CommandLimits, 'stdoutBytes' | 'take' | 'readOnly'>,
  ): Promise<CommandResult> {
    const text = scriptText(approvedCode(call), {
      ...marker,
      platform: platformOf(cluster).name,
      args: call.args ?? [],
      input: call.input ?? '',
      hasUpload: call.upload !== undefined,
    });
    return sendScript(call, text, {
      timeoutMs: call.timeoutMs ?? SCRIPT_TIMEOUT_MS,
      silentMs: START_TIMEOUT_MS,
      ...output,
      ...(call.upload && { upload: call.upload }),
      signal: call.signal,
    }).catch((error: Error) => {
      call.signal?.throwIfAborted();
      // With a stream or an upload, this is the caller's own error.
      if (output.take || call.upload || failureTypeOf(error) !== undefined) throw error;
      throw failure('NodeUnreachable', `${call.node}: ${error.message}`);
    });
  }
  return {
    async run(call) {
      const marker = markerFor(cluster, call);
      const readOnly = healthCheckScripts.has(call.script);
      const end = await send(call, marker, { stdoutBytes: MAX_OUTPUT_BYTES, readOnly });
      return valuesOrThrow(end, marker, call.node, by);
    },
    async stream(call) {
      const marker = markerFor(cluster, call);
      const parts = createStreamParts(marker, call);
      const stdoutBytes = call.maxBytes + MAX_OUTPUT_BYTES;
      const end = await send(call, marker, { stdoutBytes, take: (chunk) => parts.take(chunk) });
      const values = valuesOrThrow({ ...end, stdout: parts.text() }, marker, call.node, by);
      if (parts.isComplete()) return values;
      throw failure('OutcomeUnknown', `${call.node}: ${marker.step} did not send the complete file`);
    },
  };
}

/** Validates the call and creates the marker that identifies its output. */
function markerFor(cluster: ClusterConnection, call: NodeScriptCall): Marker {
  masterOf(cluster, call.node);
  if (!runIdPattern.test(call.runId)) {
    throw failure('PreconditionFailed', `'${call.runId}' is not a valid directory name on a node`);
  }
  return {
    runId: call.runId,
    step: call.script.replace(/\.sh$/, ''),
    nonce: randomBytes(8).toString('hex'),
  };
}

/** After a worker upgrade this may return an earlier version of the script, because the new one is not approved. */
function approvedCode({ node, script, approved }: NodeScriptCall): string {
  const code = approved ? codeWithHash(script, approved[script]) : codeOf(script);
  if (code !== undefined) return code;
  const message = `${node}: this worker does not have the approved version of ${script}; start a worker of the approved version, then retry`;
  throw failure('PreconditionFailed', message);
}

function valuesOrThrow(end: CommandResult, marker: Marker, node: string, by: string): Record<string, string> {
  const result = readResult(end.stdout, marker);
  if (result.state === 'ended') {
    if (result.verdict === 'ok') return result.values;
    throw refusal(result.verdict, `${node}: ${marker.step}: `, result.values);
  }
  const error = redact(lastLine(end.stderr), 300);
  const how = end.cut ?? (end.code === undefined ? 'killed by a signal' : `exit code ${end.code}`);
  const because = error === '' ? how : `${how}: ${error}`;
  const notStarted = result.state === 'not-begun';
  if (end.code === 255 || (end.cut !== undefined && notStarted)) {
    const what = notStarted
      ? `${node} is unreachable via ${by}`
      : `${node}: connection lost during ${marker.step}`;
    throw failure('NodeUnreachable', `${what}: ${because}`);
  }
  throw failure('OutcomeUnknown', `${node}: ${marker.step} exited without a result line: ${because}`);
}

const errorTypes = {
  precondition: 'PreconditionFailed',
  failed: 'NodeScriptFailed',
  platform: 'WrongPlatform',
  busy: 'OutcomeUnknown',
  unknown: 'OutcomeUnknown',
} as const;

/** Uses the script's own error message. `unbegun`: no attempt of this action has changed anything. */
function refusal(
  verdict: Exclude<ScriptVerdict, 'ok'>,
  where: string,
  { error = 'no reason given', unbegun }: Record<string, string>,
): Error {
  return failure(errorTypes[verdict], where + error, unbegun === 'yes' ? { unbegun: true } : undefined);
}
