import { bootstrapPath, bootstrapRequester } from '../../../cluster/kubelet/names.ts';
import { describeDurableBootstrap } from '../../../run/steps/kubelet.ts';
import {
  finalizesCredentials,
  finalizesCredentialsFirst,
  type KubeletPlanInput,
  type KubeletStep,
  removesAdmin,
  restarts,
} from '../plan/input.ts';
import { strategyOf } from '../strategies/strategy.ts';

export const bootstrap: KubeletStep = {
  id: 'bootstrap',
  title: 'Install a one-hour bootstrap credential',
  text: ({ node, pins: params }) => ({
    sentence: `Install a one-hour bootstrap credential on ${node}`,
    changes: {
      what: bootstrapPath,
      from: describeBootstrap(params.bootstrapSha256),
      to: `one-hour token for ${bootstrapRequester}, server ${params.server}, CA SHA-256 ${params.caSha256}`,
    },
    undo: 'the bootstrap kubeconfig is restored from the backup',
    proof: 'the API server accepts the new kubeconfig from the node',
  }),
  script: 'install-bootstrap.sh',
  alsoRuns: ['read-bootstrap.sh'],
};

const finalization: KubeletStep = {
  id: 'graduate',
  title: 'Install a long-lived bootstrap kubeconfig',
  text: (input) => {
    const { node, pins: params } = input;
    const isBeforePointOfNoReturn =
      finalizesCredentialsFirst(input) || !(restarts(input) || removesAdmin(input));
    return {
      sentence: `Install a long-lived bootstrap kubeconfig on ${node}, so that it can recover automatically next time`,
      changes: {
        what: bootstrapPath,
        from: describeReplacedBootstrap(input),
        to: describeDurableBootstrap(params),
      },
      undo: isBeforePointOfNoReturn
        ? 'the bootstrap kubeconfig is restored from the backup'
        : 'not needed: the running kubelet does not read this file',
      proof: 'the API server accepts the new kubeconfig from the node, and its token does not expire',
    };
  },
  script: 'install-bootstrap.sh',
  alsoRuns: ['read-bootstrap.sh'],
};

export const finalizeCredentialsFirst: KubeletStep = { ...finalization, when: finalizesCredentialsFirst };

export const finalizeCredentials: KubeletStep = {
  ...finalization,
  when: (input) => finalizesCredentials(input) && !finalizesCredentialsFirst(input),
};

export function describeBootstrap(sha256: string): string {
  return sha256 === 'missing' ? 'missing' : `SHA-256 ${sha256}`;
}

function describeReplacedBootstrap(input: KubeletPlanInput): string {
  const strategy = strategyOf(input.pins);
  if (strategy === 'newBootstrapToken') return `one-hour token for ${bootstrapRequester}`;
  return strategy === 'adminBootstrap' ? 'cluster-admin' : describeBootstrap(input.pins.bootstrapSha256);
}
