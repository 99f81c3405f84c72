import { ifDefined } from '../if-defined.ts';
import type { Classification, FailureReason } from './failure-reason.ts';

/**
 * Up to 0.4.0, a failure had only a message. Those messages still arrive from histories, from `cpr gather` archives,
 * from older workers, and from the node scripts of open runs. Their wording can no longer change, so add nothing here for new code.
 */
const releasedMessages: [FailureReason, RegExp][] = [
  [
    'NoResponse',
    /^\S+ is unreachable via ssh: exit code 255: ssh: connect to host \S+ port \d+: (?:Connection timed out|No route to host)$/,
  ],
  ['HostKeyUnknown', /Host key verification failed/],
  ['MachineBlank', /^it was reset or reinstalled$/],
  ['WrongNodeName', /the machine at this address (?:is named|calls itself) '([^']*)'/],
  ['OtherPlatform', /this node runs ([\w -]+),/],
  ['CommandFailed', /^line \d+: /],
  ['Unauthorized', /: 401 Unauthorized$/],
  ['ObjectNotFound', /: 404 nodes "[^"]+" not found/],
  ['NotOnPlatform', /^this platform has none$/],
  ['TimedOut', /the diagnosis timed out/],
];

export function classifyReleased(message: string): Classification {
  for (const [reason, pattern] of releasedMessages) {
    const [matched, found] = pattern.exec(message) ?? [];
    if (matched !== undefined) return { reason, ...ifDefined({ found }) };
  }
  return {};
}
