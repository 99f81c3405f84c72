import type { z } from 'zod';
import { firstValidationError } from '../triggers/refuse.ts';

/** A request that the page refuses. The message is for the person who sent it. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.name = 'Refusal';
    this.status = status;
  }
}

export function parseBody<T>(schema: z.ZodType<T>, body: unknown): T {
  const parsed = schema.safeParse(body);
  if (parsed.success) return parsed.data;
  throw new Refusal(400, `Invalid request: ${firstValidationError(parsed.error)}. Reload the page.`);
}
