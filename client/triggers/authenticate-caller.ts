import { createHash, timingSafeEqual } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { decodeTextFile } from '../../domain/text-file.ts';
import type { Triggers } from '../../worker/config/site.ts';
import type { Source } from './source.ts';

export type Callers = Pick<Triggers, 'callers' | 'fromThisHost' | 'trustedProxies'>;

/** A shorter token could be guessed. */
const MIN_TOKEN_LENGTH = 20;

/** Returns the caller's name, or the reason why authentication failed. */
export async function authenticateCaller(
  request: IncomingMessage,
  { isForwarded, local, indirect }: Source,
  triggers: Callers,
): Promise<{ name: string } | { refused: string }> {
  const { authorization } = request.headers;
  if (authorization !== undefined) return authenticateToken(authorization, triggers);
  const name = isForwarded ? undefined : callerOfCertificate(request.socket as TLSSocket, triggers);
  // A browser presents its certificate for any page that triggers a request, and adds that page's origin.
  if (name !== undefined && request.headers.origin === undefined) return { name };
  if (!local || isForwarded) return { refused: authenticationRequired };
  if (local === 'loopback' && !triggers.fromThisHost)
    return {
      refused: `${authenticationRequired} The inventory does not allow unauthenticated requests from this host.`,
    };
  if (indirect === undefined) return { name: 'this host' };
  return { refused: `${authenticationRequired} This request does not count as local, because ${indirect}.` };
}

const authenticationRequired =
  'Authentication required: send an `Authorization: Bearer TOKEN` header or a client certificate.';

async function authenticateToken(
  authorization: string,
  { callers }: Callers,
): Promise<{ name: string } | { refused: string }> {
  const [, sent] = /^bearer +(\S+)$/i.exec(authorization.trim()) ?? [];
  if (sent === undefined) return { refused: 'The header must be `Authorization: Bearer TOKEN`.' };
  const tokens = await readTokens(callers);
  // Compare every token, so that timing does not reveal which one nearly matched.
  const names = tokens.filter(({ token }) => isSame(token, sent)).map(({ name }) => name);
  if (names.length > 1)
    return { refused: `${names.join(' and ')} share a token. Give each caller its own token.` };
  return names[0] === undefined ? { refused: 'The token does not match any caller.' } : { name: names[0] };
}

/** Reads the files on every request, so that adding or revoking a token takes effect immediately. */
async function readTokens(callers: Triggers['callers']): Promise<{ name: string; token: string }[]> {
  const read = Object.entries(callers).map(async ([name, caller]) => {
    const bytes = 'token' in caller ? await readFile(caller.token).catch(() => undefined) : undefined;
    const token = bytes === undefined ? '' : decodeTextFile(bytes).trim();
    return token.length < MIN_TOKEN_LENGTH ? [] : [{ name, token }];
  });
  return (await Promise.all(read)).flat();
}

/** Returns a warning for each caller whose token is unusable. */
export async function unusableTokens({ callers }: Callers): Promise<string[]> {
  const usable = await readTokens(callers);
  return Object.entries(callers).flatMap(([name, caller]) =>
    'token' in caller && usable.every((one) => one.name !== name)
      ? [
          `${name} cannot authenticate: ${caller.token} must contain a token of at least ${MIN_TOKEN_LENGTH} characters`,
        ]
      : [],
  );
}

/** Compares hashes: `timingSafeEqual` needs equal lengths, and a hash does not leak the token length. */
function isSame(token: string, sent: string): boolean {
  const [one, other] = [token, sent].map((text) => createHash('sha256').update(text).digest());
  return timingSafeEqual(one!, other!);
}

/** `authorized` means that a configured CA signed the certificate and that it is currently valid. */
function callerOfCertificate(socket: TLSSocket, { callers }: Callers): string | undefined {
  if (!socket.authorized) return undefined;
  const { subject } = socket.getPeerCertificate();
  // Typed as a string, but an array if the subject has several common names.
  const commonName: unknown = subject?.CN;
  const named = Object.entries(callers).filter(
    ([, caller]) => 'certificate' in caller && caller.certificate === commonName,
  );
  return named.length === 1 ? named[0]![0] : undefined;
}
