import type { MemberView } from '../../../../domain/cluster/etcd/member.ts';
import type {
  BootstrapFile,
  ClientCertificate,
  Health,
  Kubeconfig,
  KubeletEvidence,
  KubeletUnit,
  LocalIssuer,
  Snapshot,
} from '../../../../domain/cluster/observation.ts';
import { ifDefined } from '../../../../domain/if-defined.ts';
import type { NodeInstallation } from '../../../../domain/platform/installation.ts';
import { raised } from '../../../../lib/time-limits.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import {
  count,
  hash,
  isoTime,
  linesOf,
  requireValue,
  time,
  type Values,
} from '../../../connections/node/script-values.ts';
import { readCertificate } from '../../control-plane/parse/certificates.ts';
import { parseView } from '../../etcd/parse/member-view.ts';
import { parseBlocker } from './blocker.ts';
import { parseCredentials } from './credentials.ts';
import { parseInstallation } from './installation.ts';
import { parseLeftovers } from './leftovers.ts';
import { parseLog } from './log.ts';
import { parseManifests, parsePodDigests } from './manifests.ts';

export interface NodeHealth {
  etcd: Health;
  apiServer: Health;
}

export interface NodeObservation extends NodeHealth {
  kubelet: KubeletEvidence;
  installation: NodeInstallation;
  /** The etcd member's own view. Older scripts omit this and `snapshot`. */
  member?: MemberView;
  /** The newest etcd snapshot on this node. */
  snapshot?: Snapshot | 'none';
  /** By manifest file. Only on kubeadm, and only if a manifest is newer than its pod. */
  podDigests?: Record<string, string>;
}

/** Throws an Error that names a missing or invalid key; the entire observation is then discarded. */
export function parseNodeObservation(values: Values): NodeObservation {
  // The oldest released scripts do not query the member.
  const member = values['member'] && parseView(values, `etcd on ${redact(values['nodeName'] ?? '', 253)}`);
  const [pods, layout] = [parseManifests(values), parseLayout(values)];
  const isRewritten = layout.paths !== undefined && pods.manifests.some(({ writtenSince }) => writtenSince);
  return {
    kubelet: {
      nodeName: verbatim(requireValue(values, 'nodeName')),
      nodeTime: time(requireValue(values, 'nodeTime'), 'nodeTime'),
      unit: parseUnit(requireValue(values, 'unit')),
      clientCertificate: parseClientCertificate(values),
      ...parseCredentials(values),
      kubeconfig: parseKubeconfig(values, 'kubeconfig'),
      bootstrap: parseBootstrap(values),
      ...parseLog(values),
      ...pods,
      adminCredentials: shownLines(requireValue(values, 'admin')),
      temporaryCredentials: shownLines(requireValue(values, 'temporary')),
      traces: parseLeftovers(values),
      disk: {
        freeBytes: count(requireValue(values, 'disk'), 'disk'),
        writable: requireValue(values, 'diskWritable').trim() === 'yes',
      },
      ...parseHealthz(values['health.kubelet.code'] ?? ''),
      ...parseServing(values['servingPem']),
      ...parseBlocker(values),
      ...layout,
    },
    installation: parseInstallation(values),
    ...parseNodeHealth(values),
    ...(member ? { member } : {}),
    ...parseSnapshot(values),
    ...(isRewritten && { podDigests: parsePodDigests(values) }),
  };
}

export function parseNodeHealth(values: Values): NodeHealth {
  const apiServer = healthOf(values, 'api', (body) => body.trim() === 'ok');
  if (values['externalEtcd'] === undefined)
    return { etcd: unlessStalled(parseEtcd(values), apiServer, values), apiServer };
  if (values['systemdEtcd'] !== undefined)
    return { etcd: { ...unlessStalled(parseEtcd(values), apiServer, values), isExternal: true }, apiServer };
  // An API server is ready only while it can read from etcd.
  const detail = `external, and the API server is ${apiServer.healthy ? 'ready' : 'not ready'}`;
  return { etcd: { healthy: apiServer.healthy, detail, isExternal: true }, apiServer };
}

function parseSnapshot({
  snapshot,
  snapshotTaken = '',
  nodeName = '',
}: Values): Pick<NodeObservation, 'snapshot'> {
  if (snapshot === undefined) return {};
  if (snapshot === '') return { snapshot: 'none' };
  if (!/^\d{1,12}$/.test(snapshotTaken)) return {};
  const takenAt = new Date(Number(snapshotTaken) * 1000).toISOString();
  return { snapshot: { takenAt, where: redact(`${nodeName}:${snapshot}`, 300) } };
}

/** Any HTTP status means that the kubelet is not hung. */
function parseHealthz(code: string): Pick<KubeletEvidence, 'healthz'> {
  if (/^[1-5]\d\d$/.test(code)) return { healthz: 'answers' };
  if (code === '000 exit 7') return { healthz: 'refused' };
  return code === '000 exit 28' ? { healthz: 'silent' } : {};
}

function parseServing(pem: string | undefined): Pick<KubeletEvidence, 'servingCertificate'> {
  if (pem === undefined) return {};
  if (pem === 'missing') return { servingCertificate: { state: 'missing' } };
  const certificate = readCertificate(pem);
  return {
    servingCertificate: certificate ? { state: 'present', ...certificate } : { state: 'unreadable' },
  };
}

/** Parses the output of `systemctl show`, with times in UTC. */
export function parseUnit(text: string): KubeletUnit {
  const properties = new Map(
    text.split('\n').map((line) => {
      const at = line.indexOf('=');
      return [line.slice(0, at), line.slice(at + 1)];
    }),
  );
  const activeState = properties.get('ActiveState');
  if (!activeState) throw new Error('unit: systemctl show returned no ActiveState');
  const startedAt = parseSystemdTime(properties.get('ExecMainStartTimestamp') ?? '');
  return {
    activeState: verbatim(activeState, 40),
    subState: redact(properties.get('SubState') ?? '', 40),
    result: redact(properties.get('Result') ?? '', 40),
    restarts: count(properties.get('NRestarts') ?? '0', 'NRestarts'),
    ...ifDefined({ startedAt }),
    invocationId: verbatim(properties.get('InvocationID') ?? '', 64),
  };
}

/** Converts `Sun 2026-11-22 20:31:08 UTC` to ISO 8601. Undefined until the unit's main process has started. */
export function parseSystemdTime(text: string): string | undefined {
  const [, day, clock] = /^\w{3} (\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d) UTC$/.exec(text.trim()) ?? [];
  return day === undefined ? undefined : time(`${day}T${clock}Z`, 'unit');
}

export function parseClientCertificate(values: Values): ClientCertificate {
  const state = requireValue(values, 'certState');
  if (state === 'missing') return { state };
  if (state === 'dangling') return { state, target: redact(values['certLink'] ?? '', 300) };
  if (state === 'corrupt') return { state, detail: redact(values['certDetail'] ?? '', 200) };
  if (state !== 'present') throw new Error(`certState: '${redact(state, 40)}' is not a valid state`);
  const certificate = readCertificate(requireValue(values, 'certPem'));
  if (!certificate) return { state: 'corrupt', detail: 'the certificate cannot be parsed' };
  return { state, isSymlink: values['certLink'] !== undefined, ...certificate };
}

type PresentKubeconfig = Extract<Kubeconfig, { state: 'present' }>;

function parseKubeconfig(values: Values, prefix: 'kubeconfig' | 'bootstrap'): Kubeconfig {
  const field = (name: string) => values[`${prefix}.${name}`] ?? '';
  const state = requireValue(values, `${prefix}.state`);
  if (state === 'missing') return { state };
  if (state === 'unreadable') return { state, detail: redact(field('detail'), 200) };
  if (state !== 'present') throw new Error(`${prefix}.state: '${redact(state, 40)}' is not a valid state`);
  const optional = (name: string) => (field(name) === '' ? undefined : verbatim(field(name)));
  return {
    state,
    sha256: hash(field('sha256'), `${prefix}.sha256`),
    server: verbatim(field('server')),
    caSha256: field('caSha256') === 'missing' ? 'missing' : hash(field('caSha256'), `${prefix}.caSha256`),
    ...ifDefined({ tlsServerName: optional('tlsServerName') }),
    credential: credentialOf(field),
    ...ifDefined({ certificatePath: optional('certificatePath'), keyPath: optional('keyPath') }),
    ...embeddedIn(field('embeddedPem')),
  };
}

/** An unparsable certificate still counts as present, with no organizations. */
function embeddedIn(pem: string): Partial<PresentKubeconfig> {
  if (pem === '') return {};
  const certificate = readCertificate(pem);
  if (!certificate) return { embeddedOrganizations: [] };
  const { commonName, organizations, notAfter } = certificate;
  return {
    embeddedOrganizations: organizations,
    embeddedCommonName: commonName,
    embeddedNotAfter: notAfter,
  };
}

function credentialOf(field: (name: string) => string): PresentKubeconfig['credential'] {
  if (field('other') !== '') return 'other';
  if (field('certificatePath') !== '') return 'client-certificate-file';
  if (field('embeddedPem') !== '') return 'client-certificate-data';
  return field('token') === '' ? 'none' : 'token';
}

function parseBootstrap(values: Values): BootstrapFile {
  const accepted = requireValue(values, 'accepted');
  const subject = values['bootstrap.tokenSubject'] ?? '';
  const expires = values['bootstrap.tokenExpires'] ?? '';
  return {
    file: parseKubeconfig(values, 'bootstrap'),
    accepted:
      accepted === 'yes' || accepted === 'rejected' || accepted === 'forbidden' ? accepted : 'unknown',
    detail: redact(values['acceptedDetail'] ?? '', 200),
    ...(subject === '' ? {} : { tokenSubject: verbatim(subject) }),
    ...(expires === '' ? {} : { tokenExpiresAt: isoTime(count(expires, 'exp') * 1000, 'exp') }),
  };
}

const CURL_CANNOT_CONNECT = '7';

/** Uses OpenShift's readyz sidecar, or etcd's metrics endpoint if there is no sidecar. */
function parseEtcd(values: Values): Health {
  if (probeResultOf(values, 'etcd').exit !== CURL_CANNOT_CONNECT) return healthOf(values, 'etcd', () => true);
  return healthOf(values, 'metrics', (body) => /"health"\s*:\s*"true"/.test(body));
}

/** A single member that has lost its WAL elects itself and passes its health check, but never begins to serve. */
function unlessStalled(etcd: Health, apiServer: Health, values: Values): Health {
  const timesOut = ['status', 'read'].every((query) => values[`member.${query}.code`] === '000 exit 28');
  return etcd.healthy && timesOut && !apiServer.healthy
    ? { healthy: false, detail: 'it passes its health check, but does not respond to clients' }
    : etcd;
}

/** Parses the HTTP status, and curl's exit code if it failed: `200`, `000 exit 7`. */
function probeResultOf(values: Values, name: string): { status: string; exit: string | undefined } {
  const [, status = '', exit] =
    /^(\d{3})(?: exit (\d+))?\s*$/.exec(requireValue(values, `health.${name}.code`)) ?? [];
  return { status, exit };
}

function healthOf(values: Values, name: string, isHealthy: (body: string) => boolean): Health {
  const body = values[`health.${name}.body`] ?? '';
  const { status, exit } = probeResultOf(values, name);
  if (status === '200' && exit === undefined && isHealthy(body)) return { healthy: true, detail: 'ok' };
  return {
    healthy: false,
    detail: exit === undefined && status !== '' ? describeHttpError(status, body) : describeCurlError(exit),
  };
}

/** After 401 or 403 the health is unknown, which counts as unhealthy. */
function describeHttpError(status: string, body: string): string {
  if (status === '401' || status === '403') return `HTTP ${status}: responding, but not reporting its health`;
  // The checks that passed would crowd out those that failed. The body may be truncated after a `[`.
  const detail = body.replaceAll(/^\[(?:\+.*)?$/gm, '').trim();
  return redact(`HTTP ${status}${detail && `: ${detail}`}`, 120);
}

function describeCurlError(exit = '?'): string {
  if (exit === CURL_CANNOT_CONNECT) return 'connection refused';
  return exit === '28' ? `no response within ${raised(3)} s` : `curl: exit code ${exit}`;
}

function shownLines(text: string): string[] {
  return linesOf(text)
    .slice(0, 400)
    .map((line) => redact(line, 300));
}

/** Parses what only a kubeadm node reports: its configurable paths, and the CA that it holds. */
function parseLayout(
  values: Values,
): Pick<KubeletEvidence, 'paths' | 'runtimeUnit' | 'etcdWouldStartEmpty' | 'signsCsrs' | 'issuer'> {
  if (values['paths.kubeconfig'] === undefined) return {};
  const text = (key: string) => verbatim(requireValue(values, key));
  return {
    paths: {
      kubeconfig: text('paths.kubeconfig'),
      bootstrap: text('paths.bootstrap'),
      clientCertificate: text('paths.clientCertificate'),
    },
    runtimeUnit: text('runtimeUnit'),
    ...(values['etcdWouldStartEmpty'] === 'yes' && { etcdWouldStartEmpty: true }),
    ...(values['signsCsrs'] !== undefined && { signsCsrs: values['signsCsrs'] === 'yes' }),
    ...(values['issuer.state'] !== undefined && { issuer: parseIssuer(values) }),
  };
}

function parseIssuer(values: Values): LocalIssuer {
  const field = (name: string) => requireValue(values, `issuer.${name}`);
  const hashOf = (name: string) => hash(field(name), `issuer.${name}`);
  const state = field('state');
  if (state === 'external' || state === 'expired' || state === 'damaged')
    return { state, fault: redact(field('fault'), 300) };
  if (state !== 'usable') throw new Error(`issuer.state: '${redact(state, 40)}' is not a valid state`);
  return {
    state,
    path: verbatim(field('path')),
    sha256: hashOf('sha256'),
    endpoint: { server: verbatim(field('server')), caSha256: hashOf('caSha256') },
    kubeconfigSha256: field('kubeconfigSha256') === 'missing' ? 'missing' : hashOf('kubeconfigSha256'),
  };
}
