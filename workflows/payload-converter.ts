import { defaultPayloadConverter, type PayloadConverter } from '@temporalio/common';
import { unreadable } from '../domain/approvals/input.ts';

/**
 * Decodes like the SDK but never throws. A malformed signal would fail the workflow task and be redelivered
 * indefinitely, so one stray `temporal workflow signal` could stall a recovery. Undecodable payloads become a marker
 * value that never counts as an approval response.
 */
export const payloadConverter: PayloadConverter = {
  toPayload: (value, context) => defaultPayloadConverter.toPayload(value, context),
  fromPayload: (payload, context, hint) => {
    try {
      return defaultPayloadConverter.fromPayload(payload, context, hint);
    } catch {
      return unreadable as never;
    }
  },
};
