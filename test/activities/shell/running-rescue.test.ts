import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseLeftovers } from '../../../activities/cluster/kubelet/parse/leftovers.ts';
import { fakeNode } from '../support/fakes/node.ts';
import { withLibrariesOf } from '../support/library.ts';
import { healthyOutput } from '../support/stub-transport.ts';

/** The lock holds the uptime of its last renewal. The shell's `read` is replaced, so that the uptime is 1000 s. */
const shell = `read() { if [ "$2" = now ]; then now=1000; else builtin read "$@"; fi; }
leftovers::print_rescue`;

for (const [lock, expected] of [
  ['rescue a1 941 the rescue by ada', 'the rescue by ada'],
  ['rescue a1 940 the rescue by ada', undefined],
  ['worker a1 1000 a worker', undefined],
  ['rescue a1 garbled', undefined],
] as const)
  test(`the cluster lock "${lock}" shows ${expected ? 'a' : 'no'} running rescue`, async (t) => {
    const node = fakeNode(t);
    node.write('run/control-plane-recovery/cluster-lock', `${lock}\n`);
    const rescue = await withLibrariesOf(node, 'observe-kubelet.sh', shell);
    assert.equal(parseLeftovers(healthyOutput({ rescue })).rescue, expected);
  });
