import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import {
  defaultPayloadConverter,
  type Payload,
  type PayloadCodec,
  type SerializationContext,
} from '@temporalio/common';
import { unreadable } from '../../../domain/approvals/input.ts';

export const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const CIPHER = 'aes-256-gcm';
const ENCODING = 'binary/cpr-aes-256-gcm';

/** Whether an unencrypted payload of this workflow may be used as it is. */
export type AcceptsPlain = (workflowId: string, payload: Payload) => boolean;

/**
 * Encrypts and authenticates every payload. One that is plain, altered or from another workflow becomes the
 * `unreadable` marker. An error would fail the workflow task again and again, so one stray signal could stall a run.
 */
export function createCodec(key: Uint8Array, acceptsPlain: AcceptsPlain = () => false): PayloadCodec {
  const decode = (payload: Payload, context: SerializationContext | undefined): Payload | undefined => {
    if (isEncrypted(payload)) return decrypt(key, payload, context);
    const { workflowId } = ownerOf(context);
    return workflowId !== undefined && acceptsPlain(workflowId, payload) ? payload : undefined;
  };
  return {
    encode: async (payloads, context) => payloads.map((payload) => encrypt(key, payload, context)),
    decode: async (payloads, context) =>
      payloads.map((payload) => decode(payload, context) ?? defaultPayloadConverter.toPayload(unreadable)),
  };
}

export function isEncrypted({ metadata }: Payload): boolean {
  return Buffer.from(metadata?.['encoding'] ?? []).toString() === ENCODING;
}

function ownerOf(context: SerializationContext | undefined): { namespace?: string; workflowId?: string } {
  return context === undefined || context.type === 'nexus' ? {} : context;
}

/**
 * The type keeps an activity's input from being replayed as a workflow's. The activity ID and `isLocal` are left out,
 * because `decodePayload` reads histories without them.
 */
function associatedData(context: SerializationContext | undefined): Buffer {
  const { namespace, workflowId } = ownerOf(context);
  return Buffer.from(JSON.stringify([ENCODING, context?.type, namespace, workflowId]));
}

function encrypt(key: Uint8Array, payload: Payload, context: SerializationContext | undefined): Payload {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, key, nonce).setAAD(associatedData(context));
  const encrypted = [cipher.update(serializePayload(payload)), cipher.final()];
  return {
    metadata: { encoding: Buffer.from(ENCODING) },
    data: Buffer.concat([nonce, cipher.getAuthTag(), ...encrypted]),
  };
}

function decrypt(
  key: Uint8Array,
  { data }: Payload,
  context: SerializationContext | undefined,
): Payload | undefined {
  const bytes = data ?? new Uint8Array();
  const start = NONCE_BYTES + TAG_BYTES;
  try {
    const decipher = createDecipheriv(CIPHER, key, bytes.subarray(0, NONCE_BYTES), {
      authTagLength: TAG_BYTES,
    });
    decipher.setAAD(associatedData(context)).setAuthTag(bytes.subarray(NONCE_BYTES, start));
    return parsePayload(Buffer.concat([decipher.update(bytes.subarray(start)), decipher.final()]));
  } catch {
    return undefined;
  }
}

/** The metadata as one line of JSON, followed by the data. Equal payloads give equal bytes. */
export function serializePayload({ metadata, data }: Payload): Buffer {
  const fields = Object.keys(metadata ?? {})
    .toSorted()
    .map((name) => [name, Buffer.from(metadata?.[name] ?? []).toString('base64')]);
  return Buffer.concat([Buffer.from(`${JSON.stringify(fields)}\n`), data ?? new Uint8Array()]);
}

function parsePayload(bytes: Buffer): Payload {
  const end = bytes.indexOf('\n');
  const fields = JSON.parse(bytes.toString('utf8', 0, end)) as [string, string][];
  // Copied, because a small Buffer is a view of a shared pool, all of which would be sent to the workflow thread.
  const decoded = fields.map(
    ([name, value]) => [name, new Uint8Array(Buffer.from(value, 'base64'))] as const,
  );
  return { metadata: Object.fromEntries(decoded), data: new Uint8Array(bytes.subarray(end + 1)) };
}
