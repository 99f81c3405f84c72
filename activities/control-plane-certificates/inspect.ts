import { components } from '../../domain/cluster/host/programs.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { platformOf } from '../../domain/platform/index.ts';
import type {
  CertificatesInspection,
  InspectedMaster,
} from '../../domain/runbooks/control-plane-certificates/observation.ts';
import { readingOf } from '../cluster/control-plane/readings.ts';
import { parseCertificateFiles } from '../cluster/host/parse-certificate-files.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import { redact } from '../common/redact.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { count, epochMs, linesOf, requireValue, type Values } from '../connections/node/script-values.ts';

const SCRIPT = 'inspect-certificates.sh';
const TIMEOUT_MS = 30_000;

/** A master that cannot be inspected is unknown. Throws only if the signal aborts. */
export async function inspectCertificates(access: ClusterAccess): Promise<CertificatesInspection> {
  const { cluster, signal } = access;
  if (platformOf(cluster).credentials.controlPlaneRenewedBy === 'operator') return { masters: [] };
  const masters = await Promise.all(
    Object.keys(cluster.masters).map(async (name) => ({
      name,
      seen: await readingOf(inspect(access, name), `ssh ${name}: ${SCRIPT}`),
    })),
  );
  signal.throwIfAborted();
  return { masters };
}

async function inspect(access: ClusterAccess, node: string): Promise<InspectedMaster> {
  const sentMs = Date.now();
  const { values } = await runScript(access, { node, runId: 'observe' }, SCRIPT, [], {
    timeoutMs: TIMEOUT_MS,
  });
  return parseInspection(values, node, { sentMs, receivedMs: Date.now() });
}

/** Why the kubelet or the components on a master are unhealthy. */
export async function readFaults(access: ClusterAccess, node: string): Promise<string[]> {
  const run = { node, runId: 'observe' };
  return parseFaults((await runScript(access, run, SCRIPT, ['health'], { timeoutMs: TIMEOUT_MS })).values);
}

/** `call`: when the worker sent the script and received its result, by the worker's clock. */
function parseInspection(
  values: Values,
  node: string,
  call: { sentMs: number; receivedMs: number },
): InspectedMaster {
  const [version] = /^v\d+\.\d+\.\d+/.exec(values['kubeadm'] ?? '') ?? [];
  const tags = requireValue(values, 'images').match(/(?<=:)v\d+\.\d+\.\d+/g) ?? [];
  return {
    certificates: parseCertificateFiles(requireValue(values, 'certificates')),
    faults: parseFaults(values),
    ...parseContainers(values, node),
    ...ifDefined({ kubeadm: version }),
    versions: [...new Set(tags)],
    clockErrorMs: Math.max(
      0,
      epochMs(values, 'endedAt') - call.receivedMs,
      call.sentMs - epochMs(values, 'startedAt'),
    ),
    freeBytes: count(requireValue(values, 'freeBytes'), 'freeBytes'),
  };
}

function parseContainers(
  values: Values,
  node: string,
): Pick<InspectedMaster, 'startedAt' | 'mounts' | 'runtimeError'> {
  const { runtimeError } = values;
  if (runtimeError !== undefined) return { startedAt: {}, runtimeError: redact(runtimeError, 200) };
  const mounts = linesOf(requireValue(values, 'mounts')).map((line) => {
    const [, container, role] = /^([\w.-]+\/[\w.-]+\/[\w-]+) ([a-z.-]+)$/.exec(line) ?? [];
    if (container === undefined || role === undefined)
      throw new Error(`unexpected mount: ${redact(line, 200)}`);
    return { container, role };
  });
  return { startedAt: parseStarts(requireValue(values, 'created'), node), mounts };
}

function parseFaults(values: Values): string[] {
  const isExternal = requireValue(values, 'externalEtcd') !== '';
  return ['kubelet', ...components].flatMap((name) => {
    const result = values[`health.${name.replaceAll('-', '')}`];
    if (result === undefined) return name === 'etcd' && isExternal ? [] : `${name} has no manifest`;
    return result === 'ok' ? [] : `${name} is not healthy: ${redact(result, 200)}`;
  });
}

/** Each line is a pod name and the creation time of its container, in nanoseconds. */
function parseStarts(text: string, node: string): InspectedMaster['startedAt'] {
  const starts = linesOf(text).flatMap((line) => {
    const [, pod, ms] = /^(\S+) (\d{1,14})\d{6}$/.exec(line) ?? [];
    const component = components.find((name) => pod === `${name}-${node}`);
    return component ? [[component, new Date(Number(ms)).toISOString()] as const] : [];
  });
  return Object.fromEntries(starts);
}
