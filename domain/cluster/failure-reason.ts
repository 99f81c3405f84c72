/** Why SSH did not start a command. */
export type SshFailure =
  /** The connection attempt timed out, or there is no route. Only this is evidence that a machine is off. */
  | 'NoResponse'
  /** The address responded, and the connection was then refused, closed or lost. */
  | 'ConnectionFailed'
  /** It is not known whether the address responded, for example because a proxy hides that. */
  | 'ConnectionUnclear'
  | 'HostKeyUnknown'
  | 'HostKeyChanged'
  | 'LoginDenied';

/** The reasons that node scripts pass to `cpr::abort`. */
export const scriptFailures = ['WrongNodeName', 'OtherPlatform', 'CommandFailed'] as const;
type ScriptFailure = (typeof scriptFailures)[number];

/**
 * A machine-readable reason that is more specific than an error's type, like `StatusReason` in Kubernetes. The code
 * that reads the failure assigns it, so that no decision depends on the wording of a message.
 */
export type FailureReason =
  | SshFailure
  | ScriptFailure
  /** The master was reset or reinstalled. */
  | 'MachineBlank'
  /** The API server did not authenticate cpr. A missing permission has the same error type. */
  | 'Unauthorized'
  /** The API server knows the kind, but has no such object. */
  | 'ObjectNotFound'
  /** The requested kind of object does not exist on this platform. */
  | 'NotOnPlatform'
  /** The user's timeout ended the observation, which says nothing about the cluster. */
  | 'TimedOut';

export interface Classification {
  reason?: FailureReason;
  /** The machine's actual name after `WrongNodeName`, and its actual platform after `OtherPlatform`. */
  found?: string;
}

export const hostKeyFailures = ['HostKeyUnknown', 'HostKeyChanged'] as const satisfies SshFailure[];
