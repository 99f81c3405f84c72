import { during } from '../../host/progress.ts';
import { waitUntil } from '../../host/wait.ts';
import { hierarchies, setFrozen } from '../../node/cgroups.ts';
import type { Fault } from '../fault.ts';
import { showNodeNotReady, untilHealthy } from '../shared/node-health.ts';

export const nodeFrozen: Fault = {
  name: 'node-frozen',
  onWorkers: true,
  sentence: 'The node is hung: all its processes are frozen, but its address still accepts connections.',
  symptom:
    'ssh hangs until it times out; the Node becomes Unknown after 45 s; etcd has two of three members.',
  heal: 'Unfreeze the processes.',

  async break(lab, node, options) {
    const { progress, signal } = options;
    await during(progress, `${node}: frozen`, async () => {
      setFrozen(hierarchies(), lab.settings.prefix, node, true);
      const cut = async () =>
        lab.ssh(node, ['true'], { signal, timeoutMs: 2000 }).then(
          ({ code }) => code === 255 || 'SSH still responds',
          () => true as const,
        );
      await waitUntil(`${node}: ssh hangs`, cut, { withinMs: 30_000, signal });
    });
    await showNodeNotReady(lab, node, options);
  },

  async healByForce(lab, node, options) {
    const since = new Date();
    setFrozen(hierarchies(), lab.settings.prefix, node, false);
    await untilHealthy(lab, node, since, options);
  },
};
