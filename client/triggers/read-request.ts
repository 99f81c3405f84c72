import type { IncomingMessage } from 'node:http';
import type { ApiRequest, Problem } from './api.ts';
import type { Limits } from './limits.ts';

export interface Refusal {
  problem: Problem;
  sentence: string;
}

export type Target = Pick<ApiRequest, 'path' | 'query' | 'base'>;

/** Never throws: an invalid path yields a refusal, formatted by the API that appears to own the path. */
export function readTarget({ url = '', headers, socket }: IncomingMessage): Target & { refusal?: Refusal } {
  const [rawPath = '', ...rest] = url.split('?');
  const query = new URLSearchParams(rest.join('?'));
  const { host = '' } = headers;
  const isHost = /^[\w.-]+(:\d+)?$|^\[[0-9a-f:.]+\](:\d+)?$/i.test(host);
  const scheme = 'encrypted' in socket ? 'https' : 'http';
  const target = { path: rawPath.replaceAll(/\/{2,}/g, '/'), query, base: `${scheme}://${host}` };
  const refuse = (sentence: string) => ({ ...target, refusal: { problem: 'BadRequest' as const, sentence } });
  if (!isHost) return refuse('The `Host` header must identify this server.');
  if (!rawPath.startsWith('/')) return refuse('The request path must start with `/`.');
  // These would become separators when decoded.
  if (/%2f|%5c/i.test(rawPath)) return refuse('The path must not contain an encoded slash.');
  try {
    const path = decodeURIComponent(target.path);
    // oxlint-disable-next-line no-control-regex -- the pattern is meant to match control characters
    if (/[\u0000-\u001F\u007F]/.test(path)) return refuse('The path must not contain control characters.');
    return { ...target, path };
  } catch {
    return refuse('The path contains invalid UTF-8 percent-encoding.');
  }
}

/** The parsed JSON; undefined without a body. */
export async function readBody(
  request: IncomingMessage,
  limits: Limits,
): Promise<{ body: unknown } | Refusal> {
  const read = await receive(request, limits, true);
  if ('problem' in read) return read;
  const { bytes } = read;
  if (bytes.length === 0) return { body: undefined };
  const { 'content-encoding': encoding = 'identity', 'content-type': type = '' } = request.headers;
  const [, charset = 'utf-8'] = /charset="?([^\s";]+)/i.exec(type) ?? [];
  if (encoding.toLowerCase() !== 'identity')
    return badBody(`Content encoding ${encoding.slice(0, 40)} is not supported; send the body unencoded.`);
  if (!/^(utf-?8|us-ascii)$/i.test(charset))
    return badBody(`Charset ${charset.slice(0, 40)} is not supported; send UTF-8.`);
  try {
    return { body: JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)) as unknown };
  } catch (error) {
    const isText = error instanceof SyntaxError;
    return badBody(isText ? 'The body is not valid JSON.' : 'The body is not valid UTF-8.');
  }
}

function badBody(why: string): Refusal {
  return { problem: 'BadRequest', sentence: `Cannot read the request. ${why}` };
}

/**
 * Drains the request. A refusal sent earlier might never arrive: the connection would close while the client is still
 * sending, and many clients then report only the closed connection.
 */
export async function discardBody(request: IncomingMessage, limits: Limits): Promise<void> {
  await receive(request, limits, false);
}

function receive(
  request: IncomingMessage,
  { bodyBytes, readTimeoutMs }: Limits,
  keeps: boolean,
): Promise<{ bytes: Buffer } | Refusal> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = [];
    let size = 0;
    const tooLarge: Refusal = {
      problem: 'TooLarge',
      sentence: `The request body exceeds the limit of ${bodyBytes / 1_000_000} MB.`,
    };
    const tooSlow: Refusal = {
      problem: 'TooSlow',
      sentence: `The complete request was not received within ${(2 * readTimeoutMs) / 1000} s.`,
    };
    const end = (result: { bytes: Buffer } | Refusal) => {
      clearTimeout(timer);
      request.removeAllListeners('data');
      resolve(result);
    };
    const timer = setTimeout(() => end(tooSlow), readTimeoutMs);
    request.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size > bodyBytes) chunks.length = 0;
      else if (keeps) chunks.push(chunk);
      if (size > 20 * bodyBytes) end(tooLarge);
    });
    request.once('end', () => end(size > bodyBytes ? tooLarge : { bytes: Buffer.concat(chunks) }));
    // The client has disconnected and will not see this response.
    request.once('close', () => end(tooSlow));
    request.once('error', () => end(tooSlow));
  });
}
