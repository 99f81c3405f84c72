import type { Client } from '@temporalio/client';
import type { ActivitySerializationContext, Payload } from '@temporalio/common';

/** Decodes an activity's payload, which the SDK's client leaves encoded in histories and descriptions. */
export async function decodePayload(
  { options: { namespace, loadedDataConverter } }: Client,
  workflowId: string,
  payload: Payload | undefined,
): Promise<unknown> {
  if (!payload) return undefined;
  const context: ActivitySerializationContext = { type: 'activity', namespace, workflowId, isLocal: false };
  let payloads = [payload];
  for (const codec of loadedDataConverter.payloadCodecs.toReversed())
    payloads = await codec.decode(payloads, context);
  return loadedDataConverter.payloadConverter.fromPayload(payloads[0]!);
}
