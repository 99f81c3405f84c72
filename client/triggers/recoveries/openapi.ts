import { z } from 'zod';
import { version } from '../../../worker/version.ts';
import {
  errorResponseSchema,
  recoveryListSchema,
  recoveryRequestSchema,
  recoveryResponseSchema,
} from './schemas.ts';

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
