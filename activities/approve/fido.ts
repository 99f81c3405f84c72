import { jsonFields } from '../../domain/approvals/input.ts';
import { excerpt } from '../../domain/text.ts';
import { fidoDetailsOf } from '../../lib/ssh-signature.ts';

/**
 * Why a valid signature from a hardware key or a passkey does not count, or undefined. `ssh-keygen -Y verify` checks
 * none of this. A key created with `-O no-touch-required` signs for anyone who has the laptop, and a browser offers a
 * passkey to every port and subdomain of its host.
 */
export function fidoFault(
  signature: string,
  key: string,
  pageOrigins: readonly string[],
): string | undefined {
  const details = fidoDetailsOf(signature);
  if (!details) return undefined;
  if (!details.userPresent)
    return `The hardware key ${key} was not touched: use a key that requires a touch.`;
  if (details.clientData === undefined) return undefined;
  if (!details.userVerified)
    return `The passkey ${key} did not verify its user: use one that asks for a PIN, fingerprint or face.`;
  const { origin, crossOrigin } = jsonFields(details.clientData) ?? {};
  if (crossOrigin === true) return `The passkey ${key} was used in a frame of another site.`;
  if (pageOrigins.some((allowed) => allowed === origin)) return undefined;
  return `The passkey ${key} was used on ${excerpt(origin, 120)}, which is not the approvalPage.url of the worker's inventory.`;
}
