import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { known } from '../../../../domain/cluster/reading.ts';
import {
  newMemory,
  type NodeCertificateContext,
} from '../../../../domain/runbooks/node-certificates/context.ts';
import { certificateSteps } from '../../../../domain/runbooks/node-certificates/steps/index.ts';

/** One master that waits until an activity approves its CSR. The activity then fails. */
function waitingMaster() {
  const on = { waits: true, proved: [] as string[] };
  const context = {
    memory: newMemory(),
    soakMs: 0,
    plan: { cluster: 'prod', target: 'prod', pins: { masters: ['master-0'], workers: [] } },
    recheckAfterPause: (read: () => unknown) => read(),
    pastPointOfNoReturn: (run: () => unknown) => run(),
    keep: () => {},
    fail: (message: string) => new Error(message),
    activities: {
      readAwaitedCertificates: async () => ({
        nodes: known([{ name: 'master-0', pending: { client: on.waits ? 1 : 0, serving: 0 } }], ''),
      }),
      approveNodes: async () => {
        on.waits = false;
        throw new Error('the API rejected the request');
      },
      proveNodesServe: async ({ nodes }: { nodes: string[] }) => {
        on.proved = nodes;
        return { changed: false, sentence: '' };
      },
    },
    // The verify and approve steps use no other part of the step context.
  } as unknown as NodeCertificateContext;
  const run = (id: string) => {
    const step = certificateSteps.find((one) => one.id === id) ?? assert.fail(`no step ${id}`);
    return step.run(context, '');
  };
  return { on, act: run };
}

describe('the NodeCertificates verification', () => {
  it('fails while nodes whose steps were skipped are still waiting', async () => {
    const { on, act: run } = waitingMaster();
    await assert.rejects(run('verify'), /still waiting for certificates: master-0/);
    on.waits = false;
    assert.match((await run('verify')).sentence, /approved outside this run/);
  });

  it('covers nodes that were approved by an activity that then failed', async () => {
    const { on, act: run } = waitingMaster();
    await assert.rejects(run('masters'), /rejected the request/);
    await run('masters');
    await run('verify');
    assert.deepEqual(on.proved, ['master-0']);
  });
});
