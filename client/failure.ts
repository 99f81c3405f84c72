import { type ExitCode, exitCodes } from './exit-codes.ts';
import { RescueError } from './rescue/error.ts';

/** The exit code for each kind of command failure. */
const exitCodeOf = {
  BadUsage: exitCodes.usage,
  BadConfiguration: exitCodes.usage,
  UnknownCluster: exitCodes.usage,
  UnknownNode: exitCodes.usage,
  UnknownFault: exitCodes.usage,
  NoMustGather: exitCodes.usage,
  Cancelled: exitCodes.usage,
  ConfirmationNeeded: exitCodes.usage,
  NoSigningKey: exitCodes.usage,
  NotSigned: exitCodes.error,
  NoLab: exitCodes.error,
  LabFailed: exitCodes.error,
  DemoFailed: exitCodes.error,
  DevFailed: exitCodes.error,
  TemporalUnreachable: exitCodes.error,
  NamespaceNotFound: exitCodes.error,
  NoWorker: exitCodes.error,
  WorkerFailed: exitCodes.error,
  NoRecovery: exitCodes.error,
  NoGateOpen: exitCodes.error,
  NothingBlocked: exitCodes.error,
  NoSchedule: exitCodes.error,
  DiagnosisFailed: exitCodes.error,
  NoLook: exitCodes.error,
  NotWritten: exitCodes.error,
  AddressTaken: exitCodes.error,
  NoSnapshot: exitCodes.error,
  SnapshotUnusable: exitCodes.error,
  StorageFailed: exitCodes.error,
  BackupFailed: exitCodes.error,
  NotStaged: exitCodes.error,
  RunFailed: exitCodes.error,
  RescueFailed: exitCodes.error,
  SetupFailed: exitCodes.error,
  Unexpected: exitCodes.error,
  NotAuthenticated: exitCodes.authentication,
  NotAuthorized: exitCodes.authentication,
  AnotherRecoveryOpen: exitCodes.refused,
  BrakeEnded: exitCodes.refused,
  CannotSupersede: exitCodes.refused,
  DigestDiffers: exitCodes.refused,
  OtherClustersBackup: exitCodes.refused,
  RefusedByRun: exitCodes.refused,
  RescueRefused: exitCodes.refused,
  SetupRefused: exitCodes.refused,
  TimedOut: exitCodes.timedOut,
} as const satisfies Record<string, ExitCode>;

export type FailureCode = keyof typeof exitCodeOf;

export const failureCodes = Object.keys(exitCodeOf) as FailureCode[];

export interface FailureText {
  what: string;
  where?: string | undefined;
  /** What the user should do next. */
  next?: string | undefined;
  /** The refusal name from the run or worker, such as `WrongNonce` or `PastPointOfNoReturn`. */
  reason?: string | undefined;
  cause?: unknown;
}

/** An error that the user can act on. Any other error is a bug and is reported as one. */
export class CommandFailure extends Error {
  readonly code: FailureCode;
  readonly text: FailureText;

  constructor(code: FailureCode, text: FailureText) {
    super(text.what, { cause: text.cause });
    this.name = 'CommandFailure';
    this.code = code;
    this.text = text;
  }

  get exitCode(): ExitCode {
    return exitCodeOf[this.code];
  }
}

export function failure(code: FailureCode, text: FailureText): CommandFailure {
  return new CommandFailure(code, { ...text, what: cacheRemedy(text.what) ?? text.what });
}

export function isFailure(error: unknown, ...codes: FailureCode[]): error is CommandFailure {
  return error instanceof CommandFailure && codes.includes(error.code);
}

/** Converts any thrown value into a failure. */
export function failureFrom(error: unknown): CommandFailure {
  if (error instanceof CommandFailure) return error;
  if (error instanceof RescueError)
    return failure(error.code, { what: error.message, next: error.next, cause: error });
  const { name, message, stack } = error instanceof Error ? error : new Error(String(error));
  const cause = error;
  if (name === 'AbortError') return failure('Cancelled', { what: 'Canceled.', cause });
  if (name === 'WorkerError') return fromWorker(message, error);
  if (name === 'MustGatherError')
    return failure('NoMustGather', { what: message, next: (error as { next?: string }).next, cause });
  if (name === 'InventoryError') {
    return failure('BadConfiguration', {
      what: message,
      next: 'See `cpr explain configuration` for all keys.',
      cause,
    });
  }
  if (cacheRemedy(message)) return failure('Unexpected', { what: message, cause });
  const at = stack?.split('\n').find((line) => /\.ts:|control-plane-recovery\/dist\//.test(line));
  return failure('Unexpected', {
    what: message || name,
    where: at?.trim().replace(/^at /, ''),
    next: 'Run the command again with CPR_DEBUG=1 to see the full stack trace.',
    cause,
  });
}

/** The codes come from `workerExitCodes`. The message already includes the location and the next step. */
function fromWorker(what: string, error: unknown): CommandFailure {
  const { code } = error as { code: string };
  const known = failureCodes.find((each) => each === code);
  return failure(known ?? 'WorkerFailed', { what, reason: known ? undefined : code, cause: error });
}

const cacheError = /^(E[A-Z]+): [^,]+, \w+ '([^']*\/control-plane-recovery)(?:\/[^']*)?'$/;

/** Advice for "EACCES: permission denied, mkdir '…'" if the path is in cpr's cache; otherwise undefined. */
function cacheRemedy(message: string): string | undefined {
  const [, code, folder] = cacheError.exec(message) ?? [];
  if (folder === undefined) return undefined;
  return `Cannot write to ${folder} (${code}). Make it writable for this user, or set XDG_CACHE_HOME to a writable directory.`;
}
