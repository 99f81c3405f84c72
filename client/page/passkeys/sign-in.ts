import { z } from 'zod';
import { readOnlyNamespace, signatureNamespace } from '../../../domain/approvals/signed-fields.ts';
import { type Passkey, publicKeyText } from '../../../lib/ssh-signature.ts';
import type { ApiResponse } from '../../triggers/api.ts';
import { parseBody, Refusal } from '../refusal.ts';
import type { Visit } from '../visit.ts';
import {
  assertionSchema,
  bytes,
  creationOptions,
  isSignedBy,
  passkeyIn,
  requestOptions,
  requireCompatible,
  type SentAssertion,
  sshSignature,
} from './webauthn.ts';

/**
 * A sign-in takes two requests. The first gets the WebAuthn options for the browser, and the second sends the
 * signed challenge.
 */

const signInBody = z.union([
  z.strictObject({ text: z.string().max(200), assertion: assertionSchema }),
  z.strictObject({}).transform(() => undefined),
]);

export async function signIn(visit: Visit): Promise<ApiResponse> {
  const { request, origin, sessions, access } = visit;
  const signed = parseBody(signInBody, request.body);
  if (!signed) {
    const text = sessions.newChallenge();
    return { status: 200, body: { sign: requestOptions(origin, text), resend: { text } } };
  }
  const { text, assertion } = signed;
  if (!sessions.isOpenChallenge(text)) throw usedChallenge();
  requireCompatible(assertion, origin);
  const passkey = await signerOf(visit, assertion, text);
  if (!passkey) throw unknownPasskey();
  const signedChallenge = { text, signature: sshSignature(passkey, assertion, origin) };
  const session = { passkey, credentialId: assertion.id, proof: signedChallenge };
  const [user] = (await access.usersOf(session)).values();
  if (!user) {
    await access.requireVerifiable(session);
    throw new Refusal(403, 'This passkey is revoked or has expired. Use another, or create one.');
  }
  const cookie = sessions.start(session);
  if (cookie === undefined) throw usedChallenge();
  visit.user = user.name;
  return { status: 200, headers: { 'set-cookie': cookie }, body: { sentence: 'Signed in.' } };
}

/** An allowed-signers file has no credential IDs, so each key is tried. */
async function signerOf(
  { access, origin }: Visit,
  assertion: SentAssertion,
  text: string,
): Promise<Passkey | undefined> {
  for (const passkey of await access.passkeys())
    if (await isSignedBy(passkey, assertion, text, origin)) return passkey;
  return undefined;
}

function usedChallenge(): Refusal {
  return new Refusal(403, 'This sign-in has expired or was already used. Try again.');
}

function unknownPasskey(): Refusal {
  return new Refusal(
    403,
    'This passkey is not in an allowed-signers file. Ask an administrator to add its line.',
  );
}

export function signOut({ request, sessions }: Visit): ApiResponse {
  const headers = { 'set-cookie': sessions.end(request.headers.cookie) };
  return { status: 200, headers, body: { sentence: 'Signed out.' } };
}

const enrollBody = z.strictObject({
  name: z.string().trim().max(320),
  role: z.enum(['approver', 'reader']).default('approver'),
  attestation: bytes.optional(),
  assertion: assertionSchema.optional(),
});

/** Neither a statement nor a sign-in challenge, so its signature grants nothing. */
const TEST_TEXT = 'enrollment test';

/**
 * Returns the line for an administrator to add. It stores nothing, so anyone may call it. The page shows the line only
 * after a test signature, so that nobody finds out during an outage that their passkey cannot sign.
 */
export async function enroll({ request, origin, access }: Visit): Promise<ApiResponse> {
  const { name, role, attestation, assertion } = parseBody(enrollBody, request.body);
  // Anything else could add a name, a pattern, an option or a second line to the file.
  if (!/^[\p{L}\p{N}][\p{L}\p{N}@._+'-]*$/u.test(name))
    throw new Refusal(400, 'Enter one name without spaces, such as anna@example.com.');
  if (attestation === undefined) return { status: 200, body: { create: creationOptions(origin, name) } };
  const passkey = passkeyIn(attestation, origin);
  if (!passkey)
    throw new Refusal(
      400,
      'This passkey cannot sign approvals. It must use ES256, and ask for a PIN, fingerprint or face.',
    );
  const namespace = role === 'reader' ? readOnlyNamespace : signatureNamespace;
  const line = `${name} namespaces="${namespace}" ${publicKeyText(passkey)}`;
  if (!assertion) return { status: 200, body: { line, sign: requestOptions(origin, TEST_TEXT, passkey.id) } };
  const proof = { text: TEST_TEXT, signature: sshSignature(passkey, assertion, origin) };
  if (!(await isSignedBy(passkey, assertion, TEST_TEXT, origin)))
    throw new Refusal(
      400,
      'The test failed: the new passkey did not sign it, or did not ask for a PIN, fingerprint or face. Reload the page, and create another.',
    );
  await access.requireVerifiable({ passkey, proof });
  return { status: 200, body: { line } };
}
