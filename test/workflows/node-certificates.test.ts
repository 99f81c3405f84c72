import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { known } from '../../domain/cluster/reading.ts';
import { approveCsrs } from '../../workflows/node-certificates/workflow.ts';

/** One master that waits until an activity approves its CSR. The activity then fails. */
function waitingMaster() {
  const on = { waits: true, proved: [] as string[] };
  const context = {
    soakMs: 0,
    recheckAfterPause: (read: () => unknown) => read(),
    pastPointOfNoReturn: (run: () => unknown) => run(),
    keep: () => {},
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
  };
  const plan = { cluster: 'prod', target: 'prod', pins: { masters: ['master-0'], workers: [] } };
  const procedure = approveCsrs(plan as never);
  return { on, run: (id: keyof typeof procedure) => procedure[id].run(context as never) };
}

describe('the NodeCertificates verification', () => {
  it('fails while nodes whose steps were skipped are still waiting', async () => {
    const { on, run } = waitingMaster();
    await assert.rejects(run('verify'), /still waiting for certificates: master-0/);
    on.waits = false;
    assert.match((await run('verify')).sentence, /approved outside this run/);
  });

  it('covers nodes that were approved by an activity that then failed', async () => {
    const { on, run } = waitingMaster();
    await assert.rejects(run('masters'), /rejected the request/);
    await run('masters');
    await run('verify');
    assert.deepEqual(on.proved, ['master-0']);
  });
});
