import { type ExitCode, exitCodes } from './exit-codes.ts';

/** The exit code of every way in which a command can fail. */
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
  RunFailed: exitCodes.error,
  SetupFailed: exitCodes.error,
  Unexpected: exitCodes.error,
  NotAuthenticated: exitCodes.authentication,
  NotAuthorized: exitCodes.authentication,
  AnotherRecoveryOpen: exitCodes.refused,
  BrakeEnded: exitCodes.refused,
  CannotSupersede: exitCodes.refused,
  DigestDiffers: exitCodes.refused,
  RefusedByRun: exitCodes.refused,
  SetupRefused: exitCodes.refused,
  TimedOut: exitCodes.timedOut,
} as const satisfies Record<string, ExitCode>;

export type FailureCode = keyof typeof exitCodeOf;

export const failureCodes = Object.keys(exitCodeOf) as FailureCode[];

interface FailureText {
  what: string;
  where?: string | undefined;
  /** What the reader can do about it. */
  next?: string | undefined;
  /** The name of a refusal by the run or worker: `WrongNonce`, `PastPointOfNoReturn`. */
  reason?: string | undefined;
  cause?: unknown;
}

/** An error that a person can do something about. Any other error is a defect and is shown as one. */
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

/** Turns anything that was thrown into a failure. */
export function failureFrom(error: unknown): CommandFailure {
  if (error instanceof CommandFailure) return error;
  const { name, message, stack } = error instanceof Error ? error : new Error(String(error));
  const cause = error;
  if (name === 'AbortError') return failure('Cancelled', { what: 'Cancelled.', cause });
  if (name === 'WorkerError') return fromWorker(message, error);
  if (name === 'MustGatherError')
    return failure('NoMustGather', { what: message, next: (error as { next?: string }).next, cause });
  if (name === 'InventoryError') {
    return failure('BadConfiguration', {
      what: message,
      next: '`cpr explain configuration` explains every key.',
      cause,
    });
  }
  if (cacheRemedy(message)) return failure('Unexpected', { what: message, cause });
  const at = stack?.split('\n').find((line) => /\.ts:|control-plane-recovery\/dist\//.test(line));
  return failure('Unexpected', {
    what: message || name,
    where: at?.trim().replace(/^at /, ''),
    next: 'Run it again with CPR_DEBUG=1 to see the whole stack trace.',
    cause,
  });
}

/** The codes are those of `workerExitCodes`. The message already says where, and what to do. */
function fromWorker(what: string, error: unknown): CommandFailure {
  const { code } = error as { code: string };
  const known = failureCodes.find((each) => each === code);
  return failure(known ?? 'WorkerFailed', { what, reason: known ? undefined : code, cause: error });
}

const cacheError = /^(E[A-Z]+): [^,]+, \w+ '([^']*\/control-plane-recovery)(?:\/[^']*)?'$/;

/** What to do about "EACCES: permission denied, mkdir '…'" if the path is in cpr's cache; otherwise undefined. */
function cacheRemedy(message: string): string | undefined {
  const [, code, folder] = cacheError.exec(message) ?? [];
  if (folder === undefined) return undefined;
  return `${folder} cannot be written (${code}). Make it writable for this user, or set XDG_CACHE_HOME to a directory that is.`;
}
