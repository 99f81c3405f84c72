/** The owner and validity period of the service account token that cpr uses. Never contains the token itself. */
export interface OwnToken {
  /** `control-plane-recovery/cpr` */
  account: string;
  /** ISO 8601. */
  from: string;
  until: string;
}

const dayMs = 86_400_000;

/**
 * The worker renews a token after a third of its lifetime, so a token this close to expiry is not being renewed.
 * True in the last week of a one-month token, or the last six hours of a one-day token.
 */
export function isExpiringSoon({ from, until }: Pick<OwnToken, 'from' | 'until'>, now: string): boolean {
  const lifetime = Date.parse(until) - Date.parse(from);
  return Date.parse(until) - Date.parse(now) < Math.min(lifetime / 4, 7 * dayMs);
}

export function isTokenExpired({ until }: Pick<OwnToken, 'until'>, now: string): boolean {
  return Date.parse(until) <= Date.parse(now);
}

export function isDueForRenewal({ from, until }: OwnToken, now: string): boolean {
  const lifetime = Date.parse(until) - Date.parse(from);
  return Date.parse(now) - Date.parse(from) >= lifetime / 3;
}
