import { during } from '../../host/progress.ts';
import { waitUntil } from '../../host/wait.ts';
import { plugCable } from '../../node/network.ts';
import { startNode } from '../../node/node.ts';
import type { Fault } from '../fault.ts';
import { showNodeNotReady, untilHealthy } from '../shared/node-health.ts';
import { switchOff } from '../shared/power.ts';

export const nodeOff: Fault = {
  name: 'node-off',
  onWorkers: true,
  sentence: 'The node has lost its power: nothing on it runs, nothing answers at its address.',
  symptom:
    'ssh says "No route to host"; the Node turns Unknown after 45 s and its mirror pods stay Running; ' +
    'etcd has two of three members.',
  heal: 'Switch the node on again; what was synced to its disk is there.',

  async break(lab, node, options) {
    const { progress, signal } = options;
    await during(progress, `${node}: off`, async () => {
      await switchOff(lab, [node]);
      const probe = async () =>
        (await lab.ssh(node, ['true'], { signal })).code === 255 || 'ssh still answers';
      await waitUntil(`${node}: off`, probe, { withinMs: 30_000, signal });
    });
    await showNodeNotReady(lab, node, options);
  },

  async healByForce(lab, node, options) {
    const since = new Date();
    await plugCable(lab.settings, node, 'up');
    await startNode(lab.settings, node);
    await untilHealthy(lab, node, since, options);
  },
};
