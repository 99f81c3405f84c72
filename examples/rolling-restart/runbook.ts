import {
  apiServerHealthy,
  type Condition,
  defineRunbook,
  etcdHealthy,
  nodeReady,
  scriptStep,
  verifyStep,
} from 'control-plane-recovery';

const components = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

const podsReady: Condition = {
  description: 'the control plane pods are ready',
  check({ name, mirrorPods }) {
    if (!mirrorPods.known) return mirrorPods.why;
    const ready = mirrorPods.value.filter((pod) => pod.ready).map((pod) => pod.name);
    const waiting = components.filter((component) => !ready.includes(`${component}-${name}`));
    return waiting.length === 0 || `not ready: ${waiting.join(', ')}`;
  },
};

/** For example, after a change to the audit policy or the encryption configuration. etcd keeps running. */
export const rollingRestart = defineRunbook({
  name: 'RollingRestart',
  title: 'Restart the control plane',
  platforms: ['kubeadm'],
  select: () => true,
  preflight: [nodeReady, etcdHealthy, apiServerHealthy],
  summary: ({ nodes, observation }) => ({
    problem: 'The control plane components read their configuration only when they start.',
    plan: `Restart the API server, controller manager and scheduler on ${nodes.join(', then ')}.`,
    impact:
      observation.masters.length === 1
        ? 'The API is down for about a minute, because this is the only master.'
        : 'The other masters keep serving the API.',
  }),
  steps: [
    scriptStep({
      id: 'stop',
      title: 'Stop the components',
      script: 'stop.sh',
      args: () => components,
      changes: { what: 'their static pod manifests', from: 'installed', to: "in the run's directory" },
      rollback: { script: 'start.sh', description: 'the manifests are restored' },
    }),
    scriptStep({
      id: 'start',
      title: 'Start the components',
      script: 'start.sh',
      args: () => components,
      changes: { what: 'their static pod manifests', from: "in the run's directory", to: 'installed' },
      rollback: 'not needed',
    }),
    verifyStep({ id: 'healthy', title: 'Verify the control plane', until: [apiServerHealthy, podsReady] }),
  ],
});
