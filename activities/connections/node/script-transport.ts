import { randomBytes } from 'node:crypto';
import { platformOf } from '../../../domain/platform/index.ts';
import { raised, watchForSlowness } from '../../../lib/time-limits.ts';
import { classificationOfError, classify, failure, failureTypeOf } from '../../common/failure.ts';
import { redact } from '../../common/redact.ts';
import { codeOf, codeWithHash, scriptInput } from '../../shell/scripts.ts';
import { type CommandLimits, lastLine } from '../bounded-command.ts';
import { type ClusterNodes, masterOf } from '../cluster.ts';
import { type ParsedManifests, parseManifests } from './manifests.ts';
import type { ClassifiedResult, SshLimits } from './run-ssh.ts';
import { classifyScriptError, type Marker, readResult, type ScriptVerdict } from './script-result.ts';
import { createStreamParts } from './script-stream.ts';
import type { NodeScriptCall, NodeTransport } from './transport.ts';

/** The run ID names a directory that root writes to. */
const runIdPattern = /^[A-Za-z0-9][A-Za-z0-9.-]{0,62}$/;
const SCRIPT_TIMEOUT_MS = 60_000;
/** A script that keeps making progress may take this many times its timeout. */
const MAX_EXTENSION = 4;
const MAX_OUTPUT_BYTES = 8 * 1024 * 1024;
/** Every health check runs these on every master. */
const healthCheckScripts = new Set<NodeScriptCall['script']>(['observe-kubelet.sh', 'observe-host.sh']);
/** These take about a second, whatever is wrong with the cluster. */
const quickScripts = new Set<NodeScriptCall['script']>([
  'discover-master.sh',
  'lock-master.sh',
  'observe-host.sh',
]);
/** Once to fetch the manifests, once more if they change while the script waits for the lock, and once to run. */
const MAX_SENDS = 3;
/**
 * The most recently parsed manifests, by machine. This cache only saves a round trip. A stale entry is harmless,
 * because scripts check each file's hash.
 */
const lastManifests = new Map<string, ParsedManifests>();

/**
 * Runs a script in a root shell on a master and returns its output. Exit code 255 means no connection or a lost one.
 * An error without a cpr failure type counts as an unreachable node.
 */
export type SendScript = (
  to: Pick<NodeScriptCall, 'node' | 'approved'>,
  text: Buffer[],
  limits: SshLimits,
) => Promise<ClassifiedResult>;

/** Script, marker and error handling shared by all transports. `by` appears in errors: `ssh` or `a pod`. */
export function createScriptTransport(
  cluster: ClusterNodes,
  by: string,
  sendScript: SendScript,
  machineOf = (node: string) => `${cluster.name}/${node}`,
): Pick<NodeTransport, 'run' | 'stream'> {
  function send(
    call: NodeScriptCall,
    marker: Marker,
    arrays: ParsedManifests,
    output: Pick<CommandLimits, 'stdoutBytes' | 'take' | 'readOnly'>,
  ): Promise<ClassifiedResult> {
    const text = scriptInput(approvedCode(call), {
      ...marker,
      platform: platformOf(cluster).name,
      args: call.args ?? [],
      input: call.input ?? '',
      arrays,
      timeoutFactor: raised(1),
      hasUpload: call.upload !== undefined,
    });
    const { timeoutMs = SCRIPT_TIMEOUT_MS } = call;
    return sendScript(call, text, {
      timeoutMs,
      maxMs: timeoutMs * MAX_EXTENSION,
      ...output,
      ...(call.upload && { upload: call.upload }),
      ...(call.needsReason && { needsReason: true }),
      signal: call.signal,
    }).catch((error: Error) => {
      call.signal?.throwIfAborted();
      // With a stream or an upload, the error comes from the caller's own callback, so it is passed on unchanged.
      if (output.take || call.upload || failureTypeOf(error) !== undefined) throw error;
      throw classify(
        failure('NodeUnreachable', `${call.node}: ${error.message}`),
        classificationOfError(error),
      );
    });
  }
  async function withManifests<End extends ClassifiedResult>(
    { node }: NodeScriptCall,
    marker: Marker,
    sendWith: (manifests: ParsedManifests) => Promise<End>,
  ): Promise<{ end: End; values: Record<string, string> }> {
    const key = machineOf(node);
    let manifests = lastManifests.get(key) ?? {};
    for (let sent = 0; sent < MAX_SENDS; sent++) {
      const end = await sendWith(manifests);
      const result = readResult(end.stdout, marker);
      if (result.state !== 'ended') throw missingResult(end, result.state, { ...marker, node, by });
      const { verdict, values } = result;
      if (verdict === 'ok') return { end, values };
      if (verdict !== 'manifests') throw refusal(verdict, `${node}: ${marker.step}: `, values);
      manifests = parseManifests(values);
      lastManifests.set(key, manifests);
    }
    throw failure('OutcomeUnknown', `${node}: ${marker.step}: the static pod manifests keep changing`);
  }
  return {
    async run(call) {
      const marker = markerFor(cluster, call);
      using _ = quickScripts.has(call.script) ? watchForSlowness(call.node) : undefined;
      const output = { stdoutBytes: MAX_OUTPUT_BYTES, readOnly: healthCheckScripts.has(call.script) };
      const { values } = await withManifests(call, marker, (manifests) =>
        send(call, marker, manifests, output),
      );
      return values;
    },
    async stream(call) {
      const marker = markerFor(cluster, call);
      const stdoutBytes = call.maxBytes + MAX_OUTPUT_BYTES;
      const { end, values } = await withManifests(call, marker, async (manifests) => {
        const parts = createStreamParts(marker, call);
        const result = await send(call, marker, manifests, {
          stdoutBytes,
          take: (chunk) => parts.take(chunk),
        });
        return { ...result, stdout: parts.text(), isComplete: parts.isComplete() };
      });
      if (end.isComplete) return values;
      throw failure('OutcomeUnknown', `${call.node}: ${marker.step} did not send the complete file`);
    },
  };
}

/** Validates the call and creates the marker that identifies its output. */
function markerFor(cluster: ClusterNodes, call: NodeScriptCall): Marker {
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

function missingResult(
  end: ClassifiedResult,
  state: 'not-begun' | 'unfinished',
  { node, step, by }: Record<'node' | 'step' | 'by', string>,
): Error {
  const error = redact(lastLine(end.stderr), 300);
  const how = end.cut ?? (end.code === undefined ? 'killed by a signal' : `exit code ${end.code}`);
  const because = error === '' ? how : `${how}: ${error}`;
  const notStarted = state === 'not-begun';
  if (end.code === 255 || (end.cut !== undefined && notStarted)) {
    const what = notStarted ? `${node} is unreachable via ${by}` : `${node}: connection lost during ${step}`;
    const reason = notStarted ? (end.reason ?? 'ConnectionUnclear') : 'ConnectionFailed';
    return classify(failure('NodeUnreachable', `${what}: ${because}`), { reason });
  }
  return failure('OutcomeUnknown', `${node}: ${step} exited without a result line: ${because}`);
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
  verdict: Exclude<ScriptVerdict, 'ok' | 'manifests'>,
  where: string,
  values: Record<string, string>,
): Error {
  const { error = 'no reason given', unbegun } = values;
  const classification = classifyScriptError(values);
  const isDiskFull = classification.reason === 'CommandFailed' && error.includes('No space left on device');
  // State the cause first. In the script's error, it comes after the shell's line number and command.
  const cause = isDiskFull ? 'a disk is full (see `df -h /var/lib /etc`): ' : '';
  const details = unbegun === 'yes' ? { unbegun: true } : undefined;
  return classify(failure(errorTypes[verdict], where + cause + error, details), classification);
}
