import type { Classification, FailureReason } from './failure-reason.ts';

/**
 * Up to 0.4.0, a failure had only a message. Those messages still arrive from histories, from `cpr gather` archives,
 * and from older workers. Their wording can no longer change, so add nothing here for new code.
 */
const releasedMessages: [FailureReason, RegExp][] = [
  [
    'NoResponse',
    /^\S+ is unreachable via ssh: exit code 255: ssh: connect to host \S+ port \d+: (?:Connection timed out|No route to host)$/,
  ],
  ['HostKeyUnknown', /Host key verification failed/],
  ['MachineBlank', /^it was reset or reinstalled$/],
];

export function classifyReleased(message: string): Classification {
  const [reason] = releasedMessages.find(([, pattern]) => pattern.test(message)) ?? [];
  return reason ? { reason } : {};
}
