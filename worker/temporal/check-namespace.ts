import type { Connection } from '@temporalio/client';
import { searchAttributeNames } from '../../domain/search-attributes.ts';
import type { Inventory } from '../config/inventory.ts';

type Service = Connection['workflowService'];

/** A client's or worker's connection and namespace. */
interface NamespaceConnection {
  connection: { workflowService: Service };
  namespace: string;
}

interface NamespaceInfo extends NamespaceConnection {
  connection: Pick<Connection, 'workflowService' | 'operatorService'>;
  retentionMs: number;
}

const grpcInvalidArgument = 3;

/** `INDEXED_VALUE_TYPE_KEYWORD` of temporal.api.enums.v1. */
const keyword = 2;

/** Returns one warning, with a fix, per namespace problem. Registers missing search attributes if permitted. */
export async function checkNamespace(target: NamespaceInfo, { clusters }: Inventory): Promise<string[]> {
  const found = [
    await missingAttributes(target),
    await updatesOff(target),
    shortRetentionWarning(target, clusters),
  ];
  return found.filter((sentence) => sentence !== undefined);
}

/** Temporal Cloud and strict authorizers forbid registration, but a query still shows whether the attributes exist. */
async function missingAttributes({ connection, namespace }: NamespaceInfo): Promise<string | undefined> {
  try {
    await registerSearchAttributes(connection, namespace);
    return undefined;
  } catch (error) {
    const found = await hasSearchAttributes({ connection, namespace });
    if (found) return undefined;
    const state = found === false ? 'are missing' : 'could not be checked';
    return `The search attributes of ${namespace} ${state}, and this worker is not permitted to register them (${(error as Error).message}). Without them, every run stalls. See \`cpr explain temporal\` for the commands.`;
  }
}

/** Read-only. Returns undefined if the server's response is inconclusive. */
export async function hasSearchAttributes({
  connection,
  namespace,
}: NamespaceConnection): Promise<boolean | undefined> {
  const query = searchAttributeNames.map((name) => `${name} = 'x'`).join(' OR ');
  return await connection.workflowService.countWorkflowExecutions({ namespace, query }).then(
    () => true,
    ({ code }: { code?: number }) => (code === grpcInvalidArgument ? false : undefined),
  );
}

async function updatesOff(target: NamespaceInfo): Promise<string | undefined> {
  if (!(await areUpdatesDisabled(target))) return undefined;
  return `Updates are disabled in ${target.namespace}. \`cpr approve\`, \`cpr abort\` and similar commands work, but get no response. ${howToEnableUpdates}`;
}

export const howToEnableUpdates =
  'Set frontend.enableUpdateWorkflowExecution and frontend.enableUpdateWorkflowExecutionAsyncAccepted to true on the server.';

/** Probes with an update to a nonexistent workflow, which is harmless and fails differently if updates are disabled. */
export async function areUpdatesDisabled({ connection, namespace }: NamespaceConnection): Promise<boolean> {
  const request = {
    namespace,
    workflowExecution: { workflowId: 'no-such-workflow' },
    waitPolicy: { lifecycleStage: accepted },
    request: { meta: { updateId: 'probe' }, input: { name: 'probe' } },
  };
  return await connection.workflowService.updateWorkflowExecution(request).then(
    () => false,
    (error: unknown) => /UpdateWorkflowExecution .*disabled/.test(String(error)),
  );
}

type UpdateRequest = Parameters<Service['updateWorkflowExecution']>[0];
type Stage = NonNullable<NonNullable<UpdateRequest['waitPolicy']>['lifecycleStage']>;
/** `UPDATE_WORKFLOW_EXECUTION_LIFECYCLE_STAGE_ACCEPTED`. */
// oxlint-disable-next-line typescript/no-unsafe-enum-assignment -- there is no name to import
const accepted = 2 as Stage;

/** Damping relies on closed runs to find rejected plans, so retention must cover it. */
function shortRetentionWarning(
  { namespace, retentionMs }: NamespaceInfo,
  clusters: Inventory['clusters'],
): string | undefined {
  const [longest] = Object.values(clusters).toSorted((a, b) => b.policy.dampingMs - a.policy.dampingMs);
  if (!longest || retentionMs === 0 || retentionMs >= longest.policy.dampingMs) return undefined;
  const [kept, wanted] = [retentionMs, longest.policy.dampingMs].map((ms) => Math.ceil(ms / 3_600_000));
  return `${namespace} deletes closed runs, including the record of declined plans, after ${kept} hours, but \`damping\` for ${longest.name} needs ${wanted} hours. Extend the retention with \`temporal operator namespace update -n ${namespace} --retention ${wanted}h\`.`;
}

/** The part of a client's or worker's connection that is used here. */
interface OperatorConnection {
  operatorService: Pick<Connection['operatorService'], 'listSearchAttributes' | 'addSearchAttributes'>;
}

/**
 * Registers missing search attributes and returns their names. Safe to run concurrently. Without the attributes, a
 * run's first workflow task fails repeatedly and the run appears to hang.
 */
export async function registerSearchAttributes(
  connection: OperatorConnection,
  namespace: string,
): Promise<string[]> {
  const { customAttributes } = await connection.operatorService.listSearchAttributes({ namespace });
  const missing = searchAttributeNames.filter((name) => customAttributes[name] === undefined);
  if (missing.length === 0) return [];
  const searchAttributes = Object.fromEntries(missing.map((name) => [name, keyword]));
  await connection.operatorService.addSearchAttributes({ namespace, searchAttributes });
  return missing;
}
