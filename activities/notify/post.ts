import http from 'node:http';
import https from 'node:https';

export interface PostResponse {
  status: number;
  /** The raw `Retry-After` header. */
  retryAfter: string | undefined;
  /** The start of the body. Empty on success. */
  responseBody: string;
}

/** An error response gives its reason at the start. */
const MAX_BODY_BYTES = 2_000;

/**
 * Posts JSON, honoring the standard proxy environment variables. Redirects are not followed, because they would send
 * the message to a host that was never configured. Throws Node's errors, whose messages may contain the URL.
 */
export async function post(
  url: URL,
  body: object,
  signal: AbortSignal,
  env = process.env,
): Promise<PostResponse> {
  const { Agent, request } = url.protocol === 'http:' ? http : https;
  const agent = new Agent({ proxyEnv: env });
  const text = JSON.stringify(body);
  const headers = {
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(text),
    'user-agent': 'cpr',
  };
  const { promise, resolve, reject } = Promise.withResolvers<http.IncomingMessage>();
  const call = request(url, { method: 'POST', agent, headers, signal }, resolve);
  call.on('error', reject).end(text);
  try {
    const response = await promise;
    const status = response.statusCode ?? 0;
    const isAccepted = status >= 200 && status < 300;
    const responseBody = isAccepted ? '' : await readBodyStart(response);
    return { status, responseBody, retryAfter: response.headers['retry-after'] };
  } finally {
    call.destroy();
    agent.destroy();
  }
}

/** A body truncated by the timeout is fine, because only the status determines the outcome. */
async function readBodyStart(response: http.IncomingMessage): Promise<string> {
  let read = Buffer.alloc(0);
  try {
    for await (const chunk of response) {
      read = Buffer.concat([read, chunk as Buffer]);
      if (read.length >= MAX_BODY_BYTES) break;
    }
  } catch {
    // Truncated.
  }
  return read.subarray(0, MAX_BODY_BYTES).toString('utf8');
}
