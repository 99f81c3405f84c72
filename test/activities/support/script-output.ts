import type { NodeScriptCall } from '../../../activities/connections/node/transport.ts';

/** What a node script prints, as shell text. `$nonce` is the nonce that it was sent. */

export const call: NodeScriptCall = {
  node: 'master-1',
  script: 'back-up-kubelet.sh',
  runId: 'run-1',
  args: ['master-1'],
  timeoutMs: 20_000,
};
export const begin = 'echo "@@cpr-begin run-1 back-up-kubelet $nonce"';
export const result = (rest: string) => `echo "@@cpr-result run-1 back-up-kubelet $nonce ${rest}"`;
