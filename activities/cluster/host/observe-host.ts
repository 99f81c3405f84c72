import { createPublicKey, hash } from 'node:crypto';
import { controlPlanePorts, type FileSystem, type HostState } from '../../../domain/cluster/host/host.ts';
import type { Programs } from '../../../domain/cluster/host/programs.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import { sizeOf } from '../../../domain/text.ts';
import { redact } from '../../common/redact.ts';
import {
  epochMs,
  linesOf,
  numbered,
  requireValue,
  type Values,
} from '../../connections/node/script-values.ts';
import type { NodeTransport } from '../../connections/node/transport.ts';
import { parseChanges } from './changes/parse-changes.ts';
import type { NodeFile } from './changes/report.ts';
import { parseCertificateFiles } from './parse-certificate-files.ts';
import { parseConfiguration } from './parse-configuration.ts';
import { parseBlockedPorts } from './parse-firewall.ts';
import { parseProbes } from './parse-probes.ts';
import { parseHostUnit, parsePrograms } from './parse-programs.ts';

export interface HostObservation {
  host: HostState;
  programs: Programs;
  /** Not redacted. Only for the comparison with another master. */
  files?: Map<string, NodeFile>;
}

/** Throws the transport's errors, or an Error that names a missing or invalid key. */
export async function observeHost(
  transport: NodeTransport,
  node: string,
  { record, ...options }: { signal: AbortSignal; timeoutMs: number; record?: boolean },
): Promise<HostObservation> {
  const sentMs = Date.now();
  const values = await transport.run({
    node,
    script: 'observe-host.sh',
    runId: 'observe',
    args: record ? [node, 'record'] : [node],
    ...options,
  });
  const host = parseHost(values, { sentMs, receivedMs: Date.now() });
  const programs = parsePrograms(values, host.units);
  const found = parseChanges(values);
  if (!found) return { host, programs };
  // Operators write different values for each master. Their files are compared with the node's own copies instead.
  const isComparable = values['changes.generated'] === undefined;
  return { host: { ...host, changes: found.changes }, programs, ...(isComparable && { files: found.files }) };
}

/** `call`: when the worker sent the script and received its result, by the worker's clock. */
function parseHost(values: Values, call: { sentMs: number; receivedMs: number }): HostState {
  const endedMs = epochMs(values, 'endedAt');
  const runtime = redact(requireValue(values, 'runtimeName'), 40);
  const configuration = parseConfiguration(values);
  const serviceAccountKeys = parsePublicKeys(values['serviceAccountKeys'] ?? '');
  return {
    clockAheadMs: { min: endedMs - call.receivedMs, max: epochMs(values, 'startedAt') - call.sentMs },
    fileSystems: parseFileSystems(values),
    ...(values['unmeasuredDisk'] !== undefined && { hasUnmeasuredDisk: true }),
    ...parseMemory(values['memory'] ?? ''),
    pressure: (values['conditions'] ?? '').split(' ').filter((type) => /^\w+Pressure$/.test(type)),
    units: {
      kubelet: parseHostUnit(values, 'kubelet', 'kubelet', endedMs),
      runtime: parseHostUnit(values, 'runtime', runtime, endedMs),
      ...(values['etcdUnit'] !== undefined && { etcd: parseHostUnit(values, 'etcdUnit', 'etcd', endedMs) }),
    },
    ...parseAccess(values),
    ...parseProbes(values),
    ...(values['peerUrls'] && { peerUrls: redact(values['peerUrls']).split(',') }),
    ...ifDefined({ configuration, serviceAccountKeys }),
    ...(values['recordError'] && { recordError: redact(values['recordError']) }),
    certificates: parseCertificateFiles(values['certificates'] ?? ''),
  };
}

function parseAccess(values: Values): Pick<HostState, 'ports' | 'listening' | 'blockedPorts'> {
  const ports = parsePorts(values['ports']);
  const numbers = Object.keys(ports).map(Number);
  const blockedPorts = parseBlockedPorts(values['firewall'] ?? '', numbers);
  return {
    ports,
    listening: numbers.filter((port) => values['listening']?.includes(`:${port} `)),
    ...(blockedPorts.length > 0 && { blockedPorts }),
  };
}

function parsePorts(written: string | undefined): typeof controlPlanePorts {
  if (written === undefined) return controlPlanePorts;
  const [, client, peer, api] = /^(\d{1,5}) (\d{1,5}) (\d{1,5})$/.exec(written) ?? [];
  if (!client || !peer || !api)
    throw new Error(`ports: expected three numbers, got '${redact(written, 60)}'`);
  return {
    [Number(client)]: 'etcd client',
    [Number(peer)]: 'etcd peer',
    [Number(api)]: 'API server',
    10250: 'kubelet',
  };
}

/** Merges directories that are on the same file system. */
function parseFileSystems(values: Values): FileSystem[] {
  const byId = new Map<string, FileSystem>();
  for (const key of numbered(values, 'disk')) {
    const line = requireValue(values, key);
    if (!/^\S+(?: \d{1,20}){4} \//.test(line))
      throw new Error(`${key}: expected sizes and a path, got '${redact(line, 100)}'`);
    const [id = '', ...fields] = line.split(' ');
    const [totalBytes = 0, freeBytes = 0, totalInodes = 0, freeInodes = 0] = fields.map(Number);
    const path = redact(fields.slice(4).join(' '), 100);
    const sizes = { totalBytes, freeBytes, totalInodes, freeInodes, ...parseContents(values, key) };
    // Some file systems have no ID.
    const identity = `${id} ${totalBytes}`;
    const fileSystem = byId.get(identity) ?? { paths: [], readOnly: [], ...sizes };
    fileSystem.paths.push(path);
    if (values[`${key}.readOnly`] !== undefined) fileSystem.readOnly.push(path);
    byId.set(identity, fileSystem);
  }
  return [...byId.values()];
}

function parseContents(values: Values, key: string): Pick<FileSystem, 'largest' | 'removable'> {
  const fieldsOf = (name: string, pattern: RegExp) =>
    linesOf(values[`${key}.${name}`] ?? '').flatMap((line) =>
      [pattern.exec(line)?.slice(1)].filter((one) => one !== undefined),
    );
  const largest = [
    ...fieldsOf('files', /^(\d{1,20}) (\d+) (.*)/).map(([bytes, count, path = '']) => {
      const inFiles = count === '1' ? '' : ` in ${count} files`;
      return `${redact(path, 120)} (${sizeOf(Number(bytes))}${inFiles})`;
    }),
    ...fieldsOf('fullest', /^(\d+) (.*)/).map(
      ([count, path = '']) => `${redact(path, 120)} (${count} files)`,
    ),
  ].join(', ');
  const removable = fieldsOf('removable', /^(\d{1,20}) (\/[\w./@:+%~-]{1,300}|sha256:[\da-f]{64})$/).map(
    ([bytes, path = '']) => ({
      path,
      bytes: Number(bytes),
    }),
  );
  return { ...(largest && { largest }), ...(removable.length > 0 && { removable }) };
}

function parseMemory(meminfo: string): Pick<HostState, 'memory'> {
  const bytesOf = (name: string) =>
    1024 * Number(new RegExp(`^${name}: +(\\d{1,15}) kB`, 'm').exec(meminfo)?.[1]);
  const [totalBytes, availableBytes] = [bytesOf('MemTotal'), bytesOf('MemAvailable')];
  return Number.isNaN(totalBytes + availableBytes) ? {} : { memory: { totalBytes, availableBytes } };
}

/** The start of the SHA-256 of each key in DER. Undefined unless there is a key and all are valid. */
function parsePublicKeys(text: string): string[] | undefined {
  const [, ...blocks] = text.split('-----BEGIN ');
  try {
    const keys = blocks.map((block) => createPublicKey(`-----BEGIN ${block}`));
    const sums = keys.map((key) => hash('sha256', key.export({ type: 'spki', format: 'der' })).slice(0, 12));
    return sums.length > 0 ? [...new Set(sums)].toSorted() : undefined;
  } catch {
    return undefined;
  }
}
