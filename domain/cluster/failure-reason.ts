/** Why SSH did not start a command. */
export type SshFailure =
  /** The connection attempt timed out, or there is no route. No other reason is possible for a machine that is off. */
  | 'NoResponse'
  /** The address responded, and the connection was then refused, closed or lost. */
  | 'ConnectionFailed'
  /** It is not known whether the address responded, for example because a proxy hides that. */
  | 'ConnectionUnclear'
  | 'HostKeyUnknown'
  | 'HostKeyChanged'
  | 'LoginDenied';

/**
 * Says more than an error's type, like `StatusReason` in Kubernetes. It is assigned where the failure is read, so that
 * no decision depends on the wording of a message.
 */
export type FailureReason =
  | SshFailure
  /** The master was reset or reinstalled. */
  | 'MachineBlank';

export interface Classification {
  reason?: FailureReason;
}

export const hostKeyFailures = ['HostKeyUnknown', 'HostKeyChanged'] as const satisfies SshFailure[];
