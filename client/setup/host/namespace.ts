import { Connection } from '@temporalio/client';
import { msToTs } from '@temporalio/common';
import { retry } from '../../../lib/wait.ts';
import { readTemporalProfile } from '../../../worker/config/temporal-profile.ts';
import { hasSearchAttributes, registerSearchAttributes } from '../../../worker/temporal/check-namespace.ts';
import type { Step } from '../step.ts';

const namespace = 'recovery';
const RETENTION = '90 days';
const grpcAlreadyExists = 6;

/** Uses only `profile`: the user's TEMPORAL_ variables may select another server. */
async function withTemporal<T>(profile: string, work: (connection: Connection) => Promise<T>): Promise<T> {
  const { connectionOptions } = readTemporalProfile({ env: { TEMPORAL_CONFIG_FILE: profile } });
  const channelArgs = { 'grpc.enable_http_proxy': 0 };
  const connection = Connection.lazy({ ...connectionOptions, channelArgs, interceptors: [] });
  return connection
    .withDeadline(Date.now() + 15_000, () => work(connection))
    .finally(() => connection.close());
}

export async function probeTemporal(profile: string): Promise<void> {
  await withTemporal(profile, ({ workflowService }) => workflowService.listNamespaces({}));
}

/** The retention of an existing namespace is left as it is. */
export async function namespaceStep(profile: string, isNew: boolean, signal?: AbortSignal): Promise<Step> {
  const isComplete =
    !isNew &&
    (await withTemporal(profile, (connection) => hasSearchAttributes({ connection, namespace })).catch(
      () => undefined,
    ));
  return {
    where: 'temporal',
    what: `namespace ${namespace}`,
    change: isComplete ? 'already so' : isNew ? 'create' : 'change',
    details: isComplete
      ? []
      : [
          isNew
            ? `with search attributes; closed runs are kept for ${RETENTION}`
            : 'only if it or its search attributes are missing',
        ],
    // Temporal's services learn of a namespace and its attributes only when they refresh their caches.
    apply: () =>
      retry(() => withTemporal(profile, register), {
        when: () => true,
        everyMs: 1000,
        timeoutMs: 180_000,
        signal,
      }),
  };
}

async function register(connection: Connection): Promise<void> {
  await connection.workflowService
    .registerNamespace({ namespace, workflowExecutionRetentionPeriod: msToTs(RETENTION) })
    .catch((error: Error & { code?: number }) => {
      if (error.code !== grpcAlreadyExists) throw error;
    });
  await registerSearchAttributes(connection, namespace);
  if (!(await hasSearchAttributes({ connection, namespace })))
    throw new Error('Temporal does not accept the search attributes in a query.');
}
