import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { Passkey } from '../../../lib/ssh-signature.ts';
import { expiring } from './expiring.ts';

/** A sign-in. It proves which passkey the user holds; the allowed-signers files say what that passkey may see. */
export interface Session {
  passkey: Passkey;
  credentialId: string;
  /** The sign-in as an SSH signature, which ssh-keygen can check again when a file changes. */
  proof: { text: string; signature: string };
}

export interface Sessions {
  /**
   * Returns a text to sign. It is not JSON, so its signature can never be used as the signature of a
   * statement.
   */
  newChallenge(): string;
  isOpenChallenge(text: string): boolean;
  /**
   * Marks the proof's challenge as used, and returns the `Set-Cookie` value. Returns undefined if the
   * challenge was already used.
   */
  start(session: Session): string | undefined;
  find(cookies: string | undefined): Session | undefined;
  /** Returns the `Set-Cookie` value. */
  end(cookies: string | undefined): string;
}

const CHALLENGE_MS = 5 * 60_000;
/** A session lasts for one on-call shift. */
const SESSION_MS = 12 * 60 * 60_000;

/**
 * Sessions are kept in memory. A challenge is stored only after it has been signed, so that unauthenticated
 * clients cannot exhaust the memory.
 */
export function createSessions(origin: URL, now: () => number): Sessions {
  const secret = randomBytes(32);
  const seal = (text: string) => `${text} ${createHmac('sha256', secret).update(text).digest('base64url')}`;
  const sessions = expiring<Session>(SESSION_MS, now);
  const spent = expiring<true>(CHALLENGE_MS, now);
  // Cookies ignore the port, so two pages on one host need different names.
  const isSecure = origin.protocol === 'https:';
  const name = `${isSecure ? '__Host-' : ''}cpr-session${origin.port}`;
  // With `Strict`, every link from a notification would need a new sign-in.
  const cookie = (value: string, ms: number) =>
    `${name}=${value}; Max-Age=${ms / 1000}; Path=/; HttpOnly; SameSite=Lax${isSecure ? '; Secure' : ''}`;
  const idIn = (cookies = '') => new RegExp(`(?:^|; *)${name}=([\\w-]+)`).exec(cookies)?.[1] ?? '';
  return {
    newChallenge: () => seal(`sign-in ${now()} ${randomBytes(16).toString('base64url')}`),
    isOpenChallenge(text) {
      const words = text.split(' ');
      const [sent, expected] = [Buffer.from(text), Buffer.from(seal(words.slice(0, 3).join(' ')))];
      if (sent.length !== expected.length || !timingSafeEqual(sent, expected)) return false;
      return now() - Number(words[1]) < CHALLENGE_MS && !spent.get(text);
    },
    start(session) {
      if (spent.get(session.proof.text)) return undefined;
      spent.set(session.proof.text, true);
      const id = randomBytes(32).toString('base64url');
      sessions.set(id, session);
      return cookie(id, SESSION_MS);
    },
    find: (cookies) => sessions.get(idIn(cookies)),
    end(cookies) {
      sessions.delete(idIn(cookies));
      return cookie('', 0);
    },
  };
}
