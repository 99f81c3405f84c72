import { recoveryWorkflowId } from '../../workflows/messages.ts';
import { type Api, type ApiDependencies, statusOf } from './api.ts';

/**
 * `/healthz`, for load balancers and readiness probes. The server is ready if Temporal answers. It needs no worker,
 * because Temporal queues an alert's health check until there is one. `/livez` does not ask Temporal, because a
 * restart would not help.
 */
export function healthApi(): Api {
  // This endpoint needs no authentication, so concurrent requests share one call to Temporal.
  let probing: Promise<void> | undefined;
  return {
    owns: (path) => path === '/healthz' || path === '/livez',
    isProbe: true,
    isPublic: true,
    refuse: (problem, sentence) => ({ status: statusOf[problem], body: `${sentence}\n` }),
    async handle({ method, path }, dependencies) {
      if (method !== 'GET' && method !== 'HEAD')
        return {
          status: statusOf.WrongMethod,
          headers: { allow: 'GET, HEAD' },
          body: 'Only GET is supported.\n',
        };
      if (path === '/livez') return { status: 200, body: 'alive\n', log: { isRepeated: true } };
      await (probing ??= probe(dependencies).finally(() => (probing = undefined)));
      return { status: 200, body: 'ready\n', log: { isRepeated: true } };
    },
  };
}

async function probe({ connect }: ApiDependencies): Promise<void> {
  await (await connect()).isOpen(recoveryWorkflowId('healthz'));
}
