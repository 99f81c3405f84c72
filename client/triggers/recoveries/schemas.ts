import { z } from 'zod';
import { recoveries } from '../../../domain/runbooks/index.ts';

/** Request and response schemas of the recoveries API. The OpenAPI document is generated from them. */

export const recoveryRequestSchema = z
  .strictObject({
    runbook: z
      .enum(recoveries.map(({ name }) => name))
      .optional()
      .describe('Runbook to start. If omitted, a health check selects the runbook.'),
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
