import type { NodeScriptCall } from '../../../activities/connections/node/transport.ts';

/** Shell code that imitates node script output. `$nonce` is the nonce of the call. */

export const call: NodeScriptCall = {
  node: 'master-1',
  script: 'back-up-kubelet.sh',
  runId: 'run-1',
  args: ['master-1'],
  timeoutMs: 20_000,
};
export const begin = 'echo "@@cpr-begin run-1 back-up-kubelet $nonce"';
export const result = (rest: string) => `echo "@@cpr-result run-1 back-up-kubelet $nonce ${rest}"`;
