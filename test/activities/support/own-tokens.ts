const daySeconds = 86_400;
const text = (part: object) => Buffer.from(JSON.stringify(part)).toString('base64url');

/** A cpr service account token with a fake signature; `old` and `life` are in days. */
export function ownToken({ old = 0, life = 30, ...claims }: Record<string, unknown> = {}): string {
  const iat = Math.floor(Date.now() / 1000) - Number(old) * daySeconds;
  const sub = 'system:serviceaccount:control-plane-recovery:cpr';
  const exp = iat + Number(life) * daySeconds;
  const body = { iat, exp, sub, 'kubernetes.io': { namespace: 'control-plane-recovery' }, ...claims };
  return `${text({ alg: 'RS256' })}.${text(body)}.c2lnbmF0dXJl`;
}
