import type { X509Certificate } from 'node:crypto';
import { type Check, good, warning, wrong } from '../../../domain/check.ts';
import {
  areUpdatesDisabled,
  hasSearchAttributes,
  howToEnableUpdates,
} from '../../../worker/temporal/check-namespace.ts';
import { dayOf, namesOf, oneLine } from '../../../worker/temporal/connection-errors.ts';
import { isOutdatedServer, OLDEST_SERVER } from '../../../worker/temporal/server-version.ts';
import { clientCertificate, parseAddress, probeTls, type TlsSettings } from '../../../worker/temporal/tls.ts';
import { withinDeadline } from '../runs/messaging.ts';
import type { Session } from './connect.ts';
import { translated } from './errors.ts';
import { howToRegister } from './search-attributes.ts';

const DAY_MS = 86_400_000;
const MIN_RETENTION_DAYS = 30;

/** Warn early: certificates are renewed manually, or by automation that may have stopped. */
const EXPIRY_WARNING_MS = 14 * 86_400_000;

export async function checkTemporal(session: Session): Promise<Check[]> {
  const { client, place } = session;
  const { namespace } = place;
  const target = { connection: client, namespace };
  const attempt = { place, cluster: '', doing: `describe namespace ${namespace}` };
  const [system, described, tls, hasAttributes, isWithoutUpdates] = await translated(attempt, () =>
    withinDeadline(session, () =>
      Promise.all([
        client.workflowService.getSystemInfo({}),
        client.workflowService.describeNamespace({ namespace }),
        checkTls(session),
        hasSearchAttributes(target),
        areUpdatesDisabled(target),
      ]),
    ),
  );
  const retentionMs = Number(described.config?.workflowExecutionRetentionTtl?.seconds ?? 0) * 1000;
  return [
    checkTarget(session),
    checkVersion(system.serverVersion ?? ''),
    tls,
    checkRetention(session, retentionMs),
    isWithoutUpdates
      ? warning(
          'updates',
          'Updates: disabled, so `cpr approve` works but gets no response',
          howToEnableUpdates,
        )
      : good('updates', 'Updates: enabled, so approvals get a response'),
    checkAttributes(session, hasAttributes),
  ];
}

function checkTarget({ place }: Session): Check {
  const { address, namespace, profile = 'no profile', assumed } = place;
  const sentence = `Server: ${address}, namespace ${namespace}, ${profile}`;
  if (assumed === undefined) return good('server', sentence);
  return warning(
    'server',
    `${sentence}; ${assumed}`,
    'Select your server with `temporal.profile` in clusters.yaml, --profile, or TEMPORAL_ADDRESS.',
  );
}

function checkVersion(version: string): Check {
  if (!isOutdatedServer(version)) return good('version', `Version: ${version || 'not reported'}`);
  const remedy = `Upgrade Temporal to ${OLDEST_SERVER} or later, one minor version at a time.`;
  return warning('version', `Version: ${version} is outdated`, remedy);
}

function checkRetention({ place }: Session, retentionMs: number): Check {
  const { namespace, cli = 'temporal' } = place;
  const days = Math.floor(retentionMs / DAY_MS);
  const period = days === 1 ? '1 day' : `${days} days`;
  const sentence = `Retention: closed runs are kept for ${period}`;
  if (days >= MIN_RETENTION_DAYS) return good('retention', sentence);
  return warning(
    'retention',
    sentence,
    `After that, their reports and the record of rejected plans are deleted. To keep them longer, run \`${cli} operator namespace update -n ${namespace} --retention 90d\`.`,
  );
}

function checkAttributes({ place }: Session, areThere: boolean | undefined): Check {
  const name = 'searchAttributes';
  if (areThere) return good(name, 'Search attributes: registered');
  if (areThere === undefined)
    return warning(name, 'Search attributes: could not be checked', 'Request permission to list workflows.');
  return wrong(
    name,
    'Search attributes: missing, so all runs stall',
    `The worker registers them at startup if it has permission. Otherwise, run \`${howToRegister(place)}\`.`,
  );
}

/** Checks the TLS settings of a working connection. */
async function checkTls({ place: { address }, tls }: Session): Promise<Check> {
  if (!tls) return withoutTls(address);
  const { server } = await probeTls(address, tls);
  const own = clientCertificate(tls);
  const [first] = [
    ...(server ? [{ whose: "the server's", until: server.validToDate }] : []),
    ...(own ? [{ whose: "the profile's client", until: own.validToDate }] : []),
  ].toSorted((one, other) => one.until.getTime() - other.until.getTime());
  if (!first) return good('tls', 'TLS: enabled');
  const { whose, until } = first;
  if (until.getTime() - Date.now() < EXPIRY_WARNING_MS) {
    const remedy =
      'Renew the certificate before then. Once it expires, recoveries cannot be started or approved.';
    return warning('tls', `TLS: ${whose} certificate expires on ${dayOf(until)}`, remedy);
  }
  const about = server ? `${describe(server, address, tls)}, ` : '';
  return good('tls', `TLS: ${about}valid until ${dayOf(until)}`);
}

function withoutTls(address: string): Check {
  if (/^(localhost|127\.|\[::1\])/.test(address)) return good('tls', 'TLS: disabled (local connection)');
  const remedy =
    'Configure certificates on the server and `tls` in the profile (see `cpr explain temporal`).';
  return warning('tls', 'TLS: disabled, so anyone on the network path can read and send approvals', remedy);
}

/** "temporal.prod, signed by site-ca" */
function describe(server: X509Certificate, address: string, tls: TlsSettings): string {
  const name = (typeof tls === 'object' && tls?.serverNameOverride) || parseAddress(address).host;
  const names = namesOf(server);
  const issuer = oneLine(server.issuer);
  const shown = names.split(', ').includes(name) ? name : `${name} (${names})`;
  return `${shown}, signed by ${/CN=([^,]+)/.exec(issuer)?.[1] ?? issuer}`;
}
