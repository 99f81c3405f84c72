const protectedSettings: [RegExp, string][] = [
  [/encrypt/i, 'encryption'],
  [/audit/i, 'auditing'],
  [/authoriz/i, 'authorization'],
  [/auth|oidc|anonymous|client-?ca|service-account|requestheader|x509|tls-?(min|cipher)/i, 'authentication'],
];

/** How a setting protects the cluster, if it does. */
export function purposeOf(names: string): string | undefined {
  return protectedSettings.find(([pattern]) => pattern.test(names))?.[1];
}
