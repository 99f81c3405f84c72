import { during } from '../../../lib/progress.ts';
import { succeeds } from '../../../lib/wait.ts';
import { notReady } from '../../cluster/api/health.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import { INFRA } from '../../settings.ts';
import type { Fault, FaultOptions } from '../fault.ts';
import { on } from '../shared/node-health.ts';
import { configureEndpoint } from '../shared/power.ts';

const HEAL = 'Restore the load balancer configuration.';
const DROPS_ONE_IN = 3;

/** Simulates the broken master holding the API's virtual IP, so that it receives all requests. */
export const endpointOnNode: Fault = {
  name: 'endpoint-on-node',
  sentence: 'The API endpoint routes all requests to this master.',
  symptom: "None while this master's API server is healthy; every request appears in its log.",
  heal: HEAL,
  break: (lab, node, { progress }) =>
    during(progress, `the endpoint routes only to ${node}`, () =>
      configureEndpoint(lab, { masters: [node] }),
    ),
  healByForce,
};

export const endpointFlaky: Fault = {
  name: 'endpoint-flaky',
  sentence: 'The API endpoint drops one new connection in three, regardless of the backend.',
  symptom: 'kubectl intermittently fails with "EOF" or "connection reset by peer", and succeeds on retry.',
  heal: HEAL,
  async break(lab, _node, { progress, signal }) {
    await during(progress, 'the endpoint drops connections', async () => {
      await configureEndpoint(lab, { dropsOneIn: DROPS_ONE_IN });
      await waitUntil('a dropped connection', refused(lab), { withinMs: 30_000, everyMs: 50, signal });
    });
  },
  healByForce,
};

export const apiEndpointDown: Fault = {
  name: 'api-endpoint-down',
  sentence: 'The API load balancer is stopped; the API servers on the masters are healthy.',
  symptom:
    'kubectl fails with "connection refused", and every Node is NotReady after 40 s because kubelets use the same endpoint.',
  heal: 'Start the load balancer.',
  async break(lab, _node, { progress, signal }) {
    await during(progress, 'the endpoint is stopped', async () => {
      await on(lab, INFRA, 'systemctl', 'stop', 'haproxy');
      await waitUntil('a refused connection', refused(lab), { withinMs: 30_000, signal });
    });
  },
  healByForce: startAgain,
};

const FLAPPING_UNIT = 'lab-endpoint-flapping';
/** Shorter than a kubelet's lease of 40 s. */
const DOWN_S = 6;
const UP_S = 14;

export const apiEndpointFlapping: Fault = {
  name: 'api-endpoint-flapping',
  sentence: 'The API load balancer repeatedly stops for six seconds.',
  symptom: 'kubectl alternates between failing with "connection refused" and succeeding.',
  heal: 'Stop the loop that interrupts the load balancer, and start the load balancer.',
  async break(lab, _node, { progress, signal }) {
    await during(progress, 'the endpoint is flapping', async () => {
      const loop = `while :; do systemctl stop haproxy; sleep ${DOWN_S}; systemctl start haproxy; sleep ${UP_S}; done`;
      await lab.sh(INFRA, ['systemctl', 'stop', FLAPPING_UNIT]);
      const systemdRun = ['systemd-run', '--quiet', '--collect', `--unit=${FLAPPING_UNIT}`];
      await on(lab, INFRA, ...systemdRun, 'sh', '-c', loop);
      await waitUntil('a refused connection', refused(lab), { withinMs: 60_000, everyMs: 200, signal });
    });
  },
  healByForce: startAgain,
};

function refused(lab: Lab): () => Promise<true | string> {
  return async () => !(await succeeds(lab.api.get('/readyz'))) || 'the endpoint responded';
}

/** Waits only for the other nodes, because this node's kubelet may have another fault. */
async function startAgain(lab: Lab, node: string, { progress, signal }: FaultOptions): Promise<void> {
  await during(progress, 'the endpoint is up, and the other kubelets have reconnected', async () => {
    // The unit may not exist.
    await lab.sh(INFRA, ['systemctl', 'stop', FLAPPING_UNIT]);
    await on(lab, INFRA, 'systemctl', 'start', 'haproxy');
    const others = lab.masters.filter((name) => name !== node);
    const ready = () => notReady(lab.api, others).catch((error: Error) => error.message);
    await waitUntil(`every Node but ${node} is Ready`, ready, { withinMs: 120_000, signal });
  });
}

async function healByForce(lab: Lab, _node: string, { progress }: FaultOptions): Promise<void> {
  await during(progress, 'the endpoint routes to all three masters', () => configureEndpoint(lab));
}
