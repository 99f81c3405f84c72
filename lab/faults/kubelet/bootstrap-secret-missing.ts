import { during } from '../../../lib/progress.ts';
import { remove } from '../../cluster/api/client.ts';
import { BOOTSTRAPPER, BOOTSTRAPPER_NAMESPACE } from '../../cluster/certificates/cluster-pki.ts';
import { clusterObjects } from '../../cluster/initial-objects.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';

const SECRET = `/api/v1/namespaces/${BOOTSTRAPPER_NAMESPACE}/secrets/${BOOTSTRAPPER}-token`;

export const bootstrapSecretMissing: Fault = {
  name: 'bootstrap-secret-missing',
  sentence:
    'The token secret needed to create a durable bootstrap kubeconfig is missing; the files on the masters are unchanged.',
  symptom: `kubectl get secret ${BOOTSTRAPPER}-token -n ${BOOTSTRAPPER_NAMESPACE} returns NotFound.`,
  heal: 'Reapply the secret; kube-controller-manager adds a token.',

  break: (lab, _node, { progress }) =>
    during(progress, `secret ${BOOTSTRAPPER}-token deleted`, () => remove(lab.api, SECRET)),

  healByForce: (lab, _node, { progress, signal }) =>
    during(progress, `secret ${BOOTSTRAPPER}-token contains a token`, async () => {
      await lab.kubectl(['apply', '-f', '-'], { input: clusterObjects() });
      await waitUntil('a token in the secret', () => holdsToken(lab), { withinMs: 60_000, signal });
    }),
};

async function holdsToken(lab: Lab): Promise<true | string> {
  const { data } = await lab.api.get<{ data?: Record<string, string> }>(SECRET);
  return data?.['token'] !== undefined || 'the secret is empty';
}
