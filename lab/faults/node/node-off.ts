import { during } from '../../host/progress.ts';
import { waitUntil } from '../../host/wait.ts';
import { setLinkState } from '../../node/network.ts';
import { startNode } from '../../node/node.ts';
import type { Fault } from '../fault.ts';
import { showNodeNotReady, untilHealthy } from '../shared/node-health.ts';
import { powerOff } from '../shared/power.ts';

export const nodeOff: Fault = {
  name: 'node-off',
  onWorkers: true,
  sentence: 'The node lost power: nothing runs on it, and its address is unreachable.',
  symptom:
    'ssh fails with "No route to host"; the Node becomes Unknown after 45 s and its mirror pods stay Running; ' +
    'etcd has two of three members.',
  heal: 'Power the node on; data that was synced to its disk is preserved.',

  async break(lab, node, options) {
    const { progress, signal } = options;
    await during(progress, `${node}: powered off`, async () => {
      await powerOff(lab, [node]);
      const probe = async () =>
        (await lab.ssh(node, ['true'], { signal })).code === 255 || 'SSH still responds';
      await waitUntil(`${node}: powered off`, probe, { withinMs: 30_000, signal });
    });
    await showNodeNotReady(lab, node, options);
  },

  async healByForce(lab, node, options) {
    const since = new Date();
    await setLinkState(lab.settings, node, 'up');
    await startNode(lab.settings, node);
    await untilHealthy(lab, node, since, options);
  },
};
