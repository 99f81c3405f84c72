import { z } from 'zod';
import { recoveries } from '../../../domain/runbooks/index.ts';
import { version } from '../../../worker/version.ts';

/** Request and response schemas of the recoveries API. The OpenAPI document is generated from them. */

export const recoveryRequestSchema = z
  .strictObject({
    runbook: z
      .string()
      .regex(/^[A-Z][A-Za-z0-9]{1,39}$/, 'expected the name of a runbook, such as EtcdRecovery')
      .optional()
      .describe(
        `Runbook to start: a custom one, or one of ${recoveries.map(({ name }) => name).join(', ')}. If omitted, a health check selects the runbook.`,
      ),
    parameters: z
      .record(
        z.string(),
        z.union([z.string(), z.number(), z.boolean()], 'expected a string, an integer or a boolean'),
      )
      .optional()
      .describe('Parameters of the custom runbook that `runbook` names.'),
    node: z.string().min(1).max(253).optional().describe('Node to recover. Defaults to the affected node.'),
    reason: z.string().max(500).optional().describe('Reason, recorded in the report.'),
  })
  .describe('What to recover. Without a body, the diagnosis determines this.');

export const recoveryResponseSchema = z
  .strictObject({
    id: z.string(),
    cluster: z.string(),
    runbook: z.string(),
    status: z
      .string()
      .describe(
        '`open`, or the outcome: `healed`, `owed`, `refused`, `rejected`, `expired`, `resolved`, `aborted`, `superseded`, `dry-run`, or `failed` if the run was terminated.',
      ),
    sentence: z.string().describe('Description of the current state or the outcome.'),
    waitsFor: z.string().optional().describe('What an open recovery is waiting for.'),
    next: z.string().optional().describe('The command for a person to run next.'),
    startedAt: z.iso.datetime(),
    endedAt: z.iso.datetime().optional(),
    address: z.url().describe('URL to poll for this recovery.'),
    page: z.url().optional().describe("The run's page in the Temporal Web UI."),
  })
  .describe('A recovery.');

export const recoveryListSchema = z.strictObject({
  recoveries: z.array(recoveryResponseSchema).describe('Up to 20 recoveries, newest first.'),
});

export const errorResponseSchema = z
  .strictObject({ error: z.strictObject({ code: z.string(), message: z.string() }) })
  .describe('Why the request failed.');

export type RecoveryResponse = z.output<typeof recoveryResponseSchema>;

/** Describes the recoveries API in OpenAPI 3.1, which uses JSON Schema. */
export function describeApi(server: string): object {
  const cluster = parameter('cluster', 'Cluster name from the inventory.');
  const refused = { default: response('The request failed.', errorResponseSchema) };
  return {
    openapi: '3.1.0',
    info: {
      title: 'control-plane-recovery',
      version: version(),
      description:
        'Request the recovery of a control plane. A request only proposes a plan; a person must approve it.',
    },
    servers: [{ url: server }],
    security: [{ token: [] }, { certificate: [] }, {}],
    paths: {
      '/v1/clusters/{cluster}/recoveries': {
        parameters: [cluster],
        post: {
          operationId: 'startRecovery',
          summary: 'Start a recovery or join the open one',
          requestBody: { required: false, content: json(recoveryRequestSchema) },
          responses: {
            200: response('The request joined a recovery that was already open.', recoveryResponseSchema),
            202: response('The recovery was started.', recoveryResponseSchema),
            409: response('A different recovery is open.', errorResponseSchema),
            ...refused,
          },
        },
        get: {
          operationId: 'listRecoveries',
          summary: 'List the recoveries that Temporal retains',
          responses: { 200: response('The recoveries.', recoveryListSchema), ...refused },
        },
      },
      '/v1/clusters/{cluster}/recoveries/{id}': {
        parameters: [
          cluster,
          parameter('id', 'Recovery ID, returned by the request that started the recovery.'),
        ],
        get: {
          operationId: 'showRecovery',
          summary: 'Get the status or outcome of a recovery',
          responses: { 200: response('The recovery.', recoveryResponseSchema), ...refused },
        },
      },
    },
    components: {
      securitySchemes: {
        token: { type: 'http', scheme: 'bearer' },
        certificate: { type: 'mutualTLS' },
      },
    },
  };
}

function parameter(name: string, description: string): object {
  return { name, in: 'path', required: true, description, schema: { type: 'string' } };
}

function response(description: string, schema: z.ZodType): object {
  return { description, content: json(schema) };
}

function json(schema: z.ZodType): object {
  const { $schema: _, ...written } = z.toJSONSchema(schema, { io: 'input' });
  return { 'application/json': { schema: written } };
}
