import type { FileSystem, HostState } from '../../cluster/host.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { type Evidence, evidenceFrom, valueOf } from '../../cluster/reading.ts';
import { listOf, sizeOf } from '../../text.ts';
import { type FindingDefinition, type Occurrence, onEachMaster } from '../definition.ts';
import { eventsIn, loggedRecently } from '../own-errors.ts';

/** Findings about a master's disks and memory. */
export const hostFindings = {
  DiskFull: {
    headline: ['a disk on NODE is full', 'a disk on NODE is almost full'],
    find: onEachMaster(({ master }, { observation }) => {
      const shortages = (valueOf(master.host)?.fileSystems ?? []).flatMap(
        (one) => shortageOn(one, master) ?? [],
      );
      const worst = shortages.find(({ severity }) => severity === 'critical') ?? shortages[0];
      if (!pressureOn(master).includes('DiskPressure')) return worst;
      return {
        sentence: `the node ${master.name} is low on disk space: its kubelet reports DiskPressure, so it evicts pods and accepts no new ones`,
        evidence: pressureFacts(master),
        errors: eventsIn(observation, ({ object }) => object === `Node ${master.name}`),
        commands: ['df -h /var', 'sudo du -xh /var | sort -h | tail'],
        ...worst,
        severity: 'critical',
        ...(worst?.severity !== 'critical' && { headline: `${master.name} is low on disk space` }),
      };
    }),
  },

  DiskReadOnly: {
    headline: 'a file system on NODE is read-only',
    find: onEachMaster(({ master }) => {
      const paths = (valueOf(master.host)?.fileSystems ?? []).flatMap(({ readOnly }) => readOnly);
      if (paths.length === 0) return undefined;
      return {
        severity: 'critical',
        sentence: `on ${master.name}, ${listOf(paths)} ${paths.length === 1 ? 'is' : 'are'} read-only`,
        evidence: evidenceFrom(master.host?.source ?? '', [`not writable by root: ${paths.join(', ')}`]),
        errors: loggedRecently(master, /read-only file system|operation not permitted/),
        commands: [`findmnt -T ${paths[0]}`, 'sudo dmesg | tail'],
      };
    }),
  },

  NodeUnderPressure: {
    headline: ['NODE is out of memory or process IDs', 'NODE is low on memory'],
    find: onEachMaster(({ master }) => {
      const conditions = pressureOn(master).filter((type) => type !== 'DiskPressure');
      const memory = valueOf(master.host)?.memory;
      const available = memory
        ? [`${sizeOf(memory.availableBytes)} of ${sizeOf(memory.totalBytes)} of memory is available`]
        : [];
      if (conditions.length === 0 && !isMemoryLow(memory)) return undefined;
      const reported = conditions.length === 0 ? [] : [`the kubelet reports ${listOf(conditions)}`];
      return {
        severity: conditions.length === 0 ? 'warning' : 'critical',
        ...(conditions.length > 0 && { headline: `${master.name} reports ${listOf(conditions)}` }),
        sentence: `on ${master.name}, ${[...reported, ...available].join(', and ')}`,
        evidence: [...pressureFacts(master), ...evidenceFrom(master.host?.source ?? '', available)],
        commands: ['free -h', 'ps -eo rss,nlwp,comm --sort=-rss | head'],
      };
    }),
  },
} satisfies Record<string, FindingDefinition>;

const MIB = 1024 ** 2;
/** etcd allocates each WAL file in advance. */
const WAL_BYTES = 64 * MIB;

/** Thresholds are both relative and absolute, because 5% of a large disk is plenty. */
function shortageOf({ totalBytes, freeBytes, totalInodes, freeInodes }: FileSystem) {
  const shortages = [
    {
      isLow: freeBytes < Math.min(totalBytes / 10, 2048 * MIB),
      isFull: freeBytes < WAL_BYTES,
      free: `${sizeOf(freeBytes)} of ${sizeOf(totalBytes)}`,
      option: '-h',
    },
    {
      isLow: freeInodes < Math.min(totalInodes / 30, 100_000),
      isFull: freeInodes < 100,
      free: `${freeInodes} of ${totalInodes} inodes`,
      option: '--inodes',
    },
  ];
  return shortages.find(({ isLow }) => isLow);
}

function shortageOn(fileSystem: FileSystem, master: MasterObservation): Occurrence | undefined {
  const shortage = shortageOf(fileSystem);
  if (!shortage) return undefined;
  const { isFull, free, option } = shortage;
  const { paths, largest } = fileSystem;
  return {
    severity: isFull ? 'critical' : 'warning',
    sentence: `the file system of ${paths[0]} on ${master.name} has ${free} free${largest === undefined ? '' : `. Largest: ${largest}`}`,
    evidence: evidenceFrom(master.host?.source ?? '', [`${paths.join(', ')}: ${free} free`]),
    errors: loggedRecently(master, /no space left on device/),
    commands: [`df ${option} ${paths[0]}`, `sudo du -ax ${option} ${paths[0]} | sort -h | tail`],
  };
}

function isMemoryLow(memory: HostState['memory']): boolean {
  return memory !== undefined && memory.availableBytes < Math.min(memory.totalBytes / 20, 512 * MIB);
}

function pressureOn({ host, node }: MasterObservation): string[] {
  return valueOf(host)?.pressure ?? valueOf(node)?.pressure ?? [];
}

function pressureFacts(master: MasterObservation): Evidence[] {
  return evidenceFrom(
    master.node.source,
    pressureOn(master).map((type) => `Node ${master.name}: ${type}=True`),
  );
}
