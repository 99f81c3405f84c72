import { z } from 'zod';
import { notifierKinds } from '../../../domain/notifications/notification.ts';
import { durationExamples, parseDuration } from './duration.ts';

/**
 * Inventory settings shared by all clusters on a worker host: the Temporal profile, notifiers, trigger callers and the
 * report directory.
 */

export const text = z.string('expected a string').trim().min(1, 'expected a non-empty string');
export const file = z.string('expected a file path').min(1, 'expected a file path');
export const directory = z.string('expected a directory path').min(1, 'expected a directory path');
export const flag = z.boolean('expected true or false');

export function duration({ min, max }: { min: string; max: string }) {
  const [leastMs, mostMs] = [parseDuration(min) ?? 0, parseDuration(max) ?? 0];
  return z.string(`expected ${durationExamples}`).transform((written, context) => {
    const ms = parseDuration(written);
    if (ms === undefined) context.addIssue(`expected ${durationExamples}`);
    else if (ms < leastMs || ms > mostMs) context.addIssue(`expected a duration from ${min} to ${max}`);
    return ms ?? 0;
  });
}

export const httpUrl = z
  .string('expected a URL that starts with https:// or http://')
  .refine(
    (written) => /^https?:\/\/[^\s/]/.test(written) && URL.canParse(written),
    'expected a URL that starts with https:// or http://',
  );

/** These names appear in logs, reports and Temporal. */
const shortName = z
  .string()
  .regex(/^[a-z0-9][a-z0-9.-]{0,62}$/, 'expected a name of lowercase letters, digits, dots and dashes');

const temporal = z.strictObject({ profile: text.exactOptional(), webUi: httpUrl.exactOptional() });

const notifier = z
  .strictObject({
    slack: file.exactOptional(),
    teams: file.exactOptional(),
    pagerduty: file.exactOptional(),
    json: file.exactOptional(),
    address: httpUrl.exactOptional(),
    minSeverity: z.enum(['warning', 'critical'], 'expected warning or critical').exactOptional(),
    escalations: flag.exactOptional(),
  })
  .refine((written) => notifierKinds.filter((kind) => written[kind] !== undefined).length === 1, {
    error: `expected exactly one of ${notifierKinds.join(', ')}, set to the file that contains its secret`,
  })
  .refine((written) => written.address === undefined || written.pagerduty !== undefined, {
    path: ['address'],
    error: 'allowed only with `pagerduty` (other notifiers read the URL from their file)',
  })
  .refine((written) => written.escalations === undefined || written.pagerduty !== undefined, {
    path: ['escalations'],
    error: 'allowed only with `pagerduty`',
  });

const caller = z
  .strictObject({ token: file.exactOptional(), certificate: text.exactOptional() })
  .refine((written) => (written.token === undefined) !== (written.certificate === undefined), {
    error: 'expected `token: FILE`, or `certificate: NAME` matching the subject of the client certificate',
  });

export const listenAddress = z
  .string('expected IP:PORT, such as 0.0.0.0:8443')
  .regex(/^(\[[0-9a-f:]+\]|[0-9.]+):\d{1,5}$/i, 'expected IP:PORT, such as 0.0.0.0:8443');

const network = z.union([z.ipv4(), z.ipv6(), z.cidrv4(), z.cidrv6()]);
const expectedNetwork = 'expected an IP address or network, such as 10.0.0.5 or 10.128.0.0/14';
const proxyAddress = z
  .string(expectedNetwork)
  .refine((written) => network.safeParse(written).success, expectedNetwork)
  .refine(
    (written) => !written.endsWith('/0'),
    'expected only the addresses of your proxies, not every address',
  );

const triggers = z
  .strictObject({
    listen: listenAddress,
    certificate: file,
    key: file,
    clientAuthorities: file.exactOptional(),
    callers: z.record(shortName, caller).default({}),
    socket: file.exactOptional(),
    fromThisHost: flag.default(false),
    trustedProxies: z.array(proxyAddress, 'expected a list of IP addresses or networks').exactOptional(),
  })
  .superRefine(({ callers, clientAuthorities }, context) => {
    const usesClientCertificates = Object.values(callers).some(
      ({ certificate }) => certificate !== undefined,
    );
    if (!usesClientCertificates || clientAuthorities !== undefined) return;
    const message = 'expected the path of the CA bundle that signs client certificates';
    context.addIssue({ code: 'custom', path: ['clientAuthorities'], message });
  });

export const signerFiles = z.strictObject({ allowedSigners: file, revoked: file.exactOptional() });

/** Browsers bind a passkey to a host name, never to an IP address, and offer it only over HTTPS. */
const pageOrigin = z
  .string('expected a URL, such as https://cpr.example.com:8443')
  .refine(
    (written) => /^https:\/\/([\w-]+\.)*[a-z][\w-]*(:\d+)?\/?$/i.test(written) && URL.canParse(written),
    'expected https:// with a host name and no path, such as https://cpr.example.com:8443 (passkeys do not work with an IP address)',
  )
  .transform((written) => new URL(written).origin);

const approvalPage = z.strictObject({ url: pageOrigin, users: signerFiles.exactOptional() });

const reports = z.strictObject({ directory, git: flag.default(false) });

export const siteKeys = {
  temporal: temporal.exactOptional(),
  notify: z.record(shortName, notifier).exactOptional(),
  heartbeat: file
    .refine((path) => !/^https?:/.test(path), 'expected the path of a file that contains the URL')
    .exactOptional(),
  triggers: triggers.exactOptional(),
  approvalPage: approvalPage.exactOptional(),
  reports: reports.exactOptional(),
  runbooks: z.array(file, 'expected a list of file paths').exactOptional(),
};

/** Per-cluster keys that refer to the shared settings. */
export const siteKeysOfCluster = {
  notify: z.array(shortName, 'expected a list of names defined under `notify`').exactOptional(),
  alerts: z
    .record(text, text)
    .refine((labels) => Object.keys(labels).length > 0, 'expected at least one label and value')
    .exactOptional(),
  azure: z
    .strictObject({
      resourceId: z
        .string('expected a resource ID')
        .regex(
          /^\/subscriptions\/[^/\s]+\/resourceGroups\/[^/\s]+\/providers\/Microsoft\.RedHatOpenShift\/openShiftClusters\/[^/\s]+$/i,
          'expected /subscriptions/…/resourceGroups/…/providers/Microsoft.RedHatOpenShift/openShiftClusters/NAME',
        ),
      location: text,
    })
    .exactOptional(),
};

export type WrittenSite = z.output<z.ZodObject<typeof siteKeys>>;
type WrittenOfCluster = z.output<z.ZodObject<typeof siteKeysOfCluster>>;

/** Validates cross-references, and values that must be unique across clusters. */
export function validateReferences(
  { notify = {}, clusters }: WrittenSite & { clusters: Record<string, WrittenOfCluster> },
  context: z.RefinementCtx,
): void {
  const seen = new Map<string, string>();
  const issue = (path: string[], message: string) => context.addIssue({ code: 'custom', path, message });
  for (const [name, cluster] of Object.entries(clusters)) {
    for (const one of cluster.notify ?? [])
      if (!Object.hasOwn(notify, one))
        issue(['clusters', name, 'notify'], `expected names defined under \`notify\`, not ${one}`);
    const { alerts, azure } = cluster;
    const keys = [
      [
        'alerts',
        alerts && JSON.stringify(Object.entries(alerts).toSorted(([one], [other]) => (one < other ? -1 : 1))),
      ],
      ['azure', azure?.resourceId.toLowerCase()],
    ] as const;
    for (const [key, value] of keys) {
      if (value === undefined) continue;
      const other = seen.get(`${key} ${value}`);
      if (other !== undefined)
        issue(
          ['clusters', name, key],
          `expected a value different from that of ${other} (a trigger must match exactly one cluster)`,
        );
      else seen.set(`${key} ${value}`, name);
    }
  }
}
