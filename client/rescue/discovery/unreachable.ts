import { classificationOfError } from '../../../activities/common/failure.ts';
import { silentConnect } from '../../../activities/connections/node/run-ssh.ts';
import type { FailureReason } from '../../../domain/cluster/failure-reason.ts';
import { shellCommand } from '../../../domain/shell.ts';
import type { Login } from '../ssh/login.ts';

/** Why a node could not be reached. */
export interface Unreachable {
  why: string;
  reason: FailureReason;
}

/**
 * An error without a reason occurred after the login, for example in sudo or because another machine has that
 * address.
 */
export function reasonOf(error: unknown): FailureReason {
  return classificationOfError(error).reason ?? 'ConnectionFailed';
}

/**
 * Combines the errors of all routes to a node. A response on any route takes precedence. Only direct routes
 * can establish `NoResponse`, because the shared connection through a master does not report why it could not
 * forward a port.
 */
export function combineReasons(errors: { all: Error[]; direct: Error[] }): FailureReason {
  const response = errors.all
    .map(reasonOf)
    .find((one) => one !== 'NoResponse' && one !== 'ConnectionUnclear');
  if (response) return response;
  return errors.direct.every((error) => reasonOf(error) === 'NoResponse')
    ? 'NoResponse'
    : 'ConnectionUnclear';
}

const TIMEOUT_EXIT_CODE = 124;

/**
 * Tests the node's SSH port from a master. This is needed if a proxy hides the result on the other routes.
 */
export async function connectFrom(
  login: Login,
  address: string,
  signal: AbortSignal,
): Promise<FailureReason> {
  const connect = ['bash', '-c', 'exec 3<>"/dev/tcp/$0/$1"', address, String(login.sshdPort)];
  const script = shellCommand(['env', 'LC_ALL=C', 'timeout', '5', ...connect]);
  const { code, stderr } = await login.send(script, { timeoutMs: 10_000, stdoutBytes: 10_000, signal });
  if (code === TIMEOUT_EXIT_CODE || (code === 1 && silentConnect.test(stderr))) return 'NoResponse';
  return code === 0 || code === 1 ? 'ConnectionFailed' : 'ConnectionUnclear';
}
