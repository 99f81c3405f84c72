import type { FileChange } from '../../../../domain/cluster/host/changes.ts';
import { type Reading, valueOf } from '../../../../domain/cluster/reading.ts';
import type { NodeTransport } from '../../../connections/node/transport.ts';
import type { HostObservation } from '../observe-host.ts';
import { redactedDiff } from './diff.ts';
import { type NodeFile, parseFiles } from './report.ts';

export interface Master {
  name: string;
  address: string;
}

type ObservedMaster = Master & { host: Promise<Reading<HostObservation>> };
type Reference = Master & { files: Map<string, NodeFile> };

/** The comparison is only a hint, and must not hold up a diagnosis. */
const TIMEOUT_MS = 5000;

/**
 * Returns each master's host, with a healthy master's files as the baseline of changes that have no other.
 * That takes one more round trip, and none if there is no such change.
 */
export function withOtherMaster(
  masters: ObservedMaster[],
  transport: NodeTransport,
  signal: AbortSignal,
): ObservedMaster['host'][] {
  let reference: Promise<Reference | undefined> | undefined;
  return masters.map(async (master) => {
    const reading = await master.host;
    const { host, files } = valueOf(reading) ?? {};
    if (!host?.changes || isHealthy(reading)) return reading;
    for (const change of host.changes.files) {
      const text = files?.get(change.path)?.text;
      if (change.baseline || text === undefined) continue;
      // eslint-disable-next-line no-await-in-loop -- every file waits for the same call
      const other = await (reference ??= readReference(masters, transport, signal).catch(() => undefined));
      if (other) Object.assign(change, compare(change.path, text, master, other));
    }
    return reading;
  });
}

function isHealthy(reading: Reading<HostObservation>): boolean {
  if (!reading.known) return false;
  const { changes, units, health, localRead, failingReadyChecks } = reading.value.host;
  // The script also reports changes for a while after a restart, so their presence alone does not indicate a fault.
  return (
    !changes ||
    (Object.values(units).every(({ subState }) => subState === 'running') &&
      [localRead, ...Object.values(health)].every((probe) => probe?.healthy) &&
      failingReadyChecks.length === 0)
  );
}

/** Takes the first healthy master in the inventory, so that repeated diagnoses agree. */
async function readReference(
  masters: ObservedMaster[],
  transport: NodeTransport,
  signal: AbortSignal,
): Promise<Reference | undefined> {
  const readings = await Promise.all(masters.map(({ host }) => host));
  const master = masters[readings.findIndex(isHealthy)];
  if (!master) return undefined;
  const { name: node } = master;
  const values = await transport.run({
    node,
    script: 'observe-host.sh',
    runId: 'observe',
    args: [node, 'files'],
    signal,
    timeoutMs: TIMEOUT_MS,
  });
  return { ...master, files: parseFiles(values) };
}

/** Another master's file, with this master's name and address. */
export function adaptedText(otherText: string, other: Master, ownText: string, master: Master): string {
  const own = new Map([
    [other.name, master.name],
    [other.address, master.address],
  ]);
  const lines = new Set(ownText.split('\n'));
  // A line that both have, such as a list of all masters, is left alone.
  return otherText.replaceAll(/.+/g, (line) =>
    lines.has(line)
      ? line
      : line.replaceAll(/(?:[\da-f]{0,4}:){2,7}[\da-f]{1,4}|[\w.-]+/g, (word) => own.get(word) ?? word),
  );
}

function compare(path: string, text: string, master: Master, other: Reference): Partial<FileChange> {
  const file = other.files.get(path);
  if (file?.text === undefined) return {};
  const adapted = adaptedText(file.text, other, text, master);
  const diff = redactedDiff(withoutJoinFlags(adapted), withoutJoinFlags(text));
  return {
    ...(diff && { diff }),
    baseline: { origin: 'another master', sha256: file.sha256, node: other.name },
    rollbackBlocker: 'this master has no earlier version of the file',
  };
}

/**
 * Removes etcd's `--initial-cluster` flags, which differ between masters depending on the order in which they joined.
 */
function withoutJoinFlags(manifest: string): string {
  return manifest.replaceAll(/^ *- --initial-cluster(-state)?=.*/gm, '');
}
