import type { RenewalStep } from '../context.ts';
import { containersOn } from '../parameters.ts';
import { inputOf } from './renew.ts';

/** kubeadm's startup probes allow a component this long. */
const timeoutMs = 4 * 60_000;

export const restart: RenewalStep = {
  id: 'restart',
  each: ({ pins }) => pins.masters.map(({ node }) => node),
  title: (_plan, node) => `Restart the control plane on ${node}`,
  text: ({ pins }, node) => ({
    sentence: `Restart the control plane on ${node}${pins.mode === 'rolling' ? ', once all other masters are healthy' : ''}`,
    target: node,
    changes: [
      {
        what: 'the containers of the API server, etcd, the controller manager and the scheduler',
        from: 'started before the renewal, or not running',
        to: 'started with the new certificates; the manifests and etcd data are unchanged',
      },
      ...containersOn(pins.masters, node).map((container) => ({
        what: `the container ${container}`,
        from: 'mounts a certificate that this run replaces',
        to: 'started with the new certificate',
      })),
    ],
    undo: 'not needed: the kubelet starts each container again',
    proof: 'all components on this master are healthy',
    skipMeans: `${node} is not verified, and may keep using its old certificates until its components restart`,
  }),
  script: 'restart-control-plane.sh',
  alsoRuns: ['inspect-certificates.sh'],
  async run(context, node) {
    const input = { ...inputOf(context), node, timeoutMs };
    const result = await context.activities.restartControlPlane(input, { startToCloseTimeout: '6m' });
    context.restarted.add(node);
    return result;
  },
  advice: () =>
    'Check `crictl ps -a` and `journalctl -u kubelet` on the master that the error names, then retry. If this master is lost or has another fault, skip the step, and run `cpr diagnose` afterwards.',
};
