import type { FileSystem, HostState } from '../../../cluster/host/host.ts';
import type { MasterObservation, Observation } from '../../../cluster/observation.ts';
import { type Evidence, evidenceFrom, valueOf } from '../../../cluster/reading.ts';
import { shellWord } from '../../../shell.ts';
import { formatDuration, listOf, sizeOf } from '../../../text.ts';
import { eventsIn, loggedFact, loggedRecently } from '../../causes/own-errors.ts';
import { type FindingDefinition, type Occurrence, onEachMaster } from '../../definition.ts';
import { filesToDelete, MIB, shortageOf } from '../../disks.ts';
import { persistentErrorsOf } from '../../programs.ts';
import { alertFacts, clockAlerts } from '../archive.ts';

/** Findings about a master's disks and memory. */
export const hostFindings = {
  DiskFull: {
    headline: ['a disk on NODE is full', 'a disk on NODE is almost full'],
    breaks: 'resources',
    find: onEachMaster(({ master }, { observation }) => {
      const shortages = (valueOf(master.host)?.fileSystems ?? []).flatMap(
        (one) => shortageOn(one, master) ?? [],
      );
      const worst = shortages.find(({ severity }) => severity === 'critical') ?? shortages[0];
      const remedy =
        filesToDelete(master).length > 0 &&
        ({ remedy: { runbook: 'ConfigurationRepair', target: master.name }, repairFirst: true } as const);
      if (!pressureOn(master).includes('DiskPressure')) return worst && { ...worst, ...remedy };
      return {
        sentence: `the node ${master.name} is low on disk space: its kubelet reports DiskPressure, so it evicts pods and accepts no new ones`,
        evidence: pressureFacts(master),
        errors: eventsIn(observation, ({ object }) => object === `Node ${master.name}`),
        commands: ['df -h /var', 'sudo du -xh /var | sort -h | tail'],
        ...worst,
        ...remedy,
        severity: 'critical',
        ...(worst?.severity !== 'critical' && { headline: `${master.name} is low on disk space` }),
      };
    }),
  },

  DiskReadOnly: {
    headline: 'a file system on NODE is read-only',
    breaks: 'resources',
    find: onEachMaster(({ master }) => {
      const paths = (valueOf(master.host)?.fileSystems ?? []).flatMap(({ readOnly }) => readOnly);
      if (paths.length === 0) return undefined;
      const verb = paths.length === 1 ? 'is' : 'are';
      return {
        severity: 'critical',
        sentence: `on ${master.name}, ${listOf(paths)} ${verb} read-only`,
        evidence: evidenceFrom(master.host?.source ?? '', [`not writable by root: ${paths.join(', ')}`]),
        errors: loggedRecently(master, /read-only file system|operation not permitted/),
        commands: [`findmnt -T ${shellWord(paths[0]!)}`, 'sudo dmesg | tail'],
      };
    }),
  },

  NodeUnderPressure: {
    headline: ['NODE is out of memory or process IDs', 'NODE is low on memory'],
    breaks: 'resources',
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

export const clockFindings = {
  ClockSkew: {
    headline: ['the clock on NODE is wrong', 'the clock on NODE is off'],
    breaks: 'clock',
    commands: ['timedatectl', 'chronyc tracking'],
    find: ({ observation }) =>
      observation.origin === 'must-gather' ? reportedSkew(observation) : measuredSkew(observation.masters),
  },
} satisfies Record<string, FindingDefinition>;

/** etcd warns at one second. */
const TOLERANCE_MS = 2000;
/** Certificates are backdated by this much, so a larger skew makes new ones invalid. */
const CRITICAL_MS = 5 * 60_000;

function shortageOn(fileSystem: FileSystem, master: MasterObservation): Occurrence | undefined {
  const shortage = shortageOf(fileSystem);
  if (!shortage) return undefined;
  const { isFull, free, option } = shortage;
  const { paths, largest } = fileSystem;
  const path = shellWord(paths[0]!);
  const usage = largest === undefined ? '' : `. Largest: ${largest}`;
  return {
    severity: isFull ? 'critical' : 'warning',
    sentence: `the file system of ${paths[0]} on ${master.name} has ${free} free${usage}`,
    evidence: evidenceFrom(master.host?.source ?? '', [`${paths.join(', ')}: ${free} free`]),
    errors: loggedRecently(master, /no space left on device/),
    commands: [`df ${option} ${path}`, `sudo du -ax ${option} ${path} | sort -h | tail`],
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

type Range = HostState['clockAheadMs'];

/** The smallest difference that the measurements allow; negative if `one` is behind. */
function aheadMs(one: Range, other: Range): number {
  return Math.max(0, one.min - other.max) - Math.max(0, other.min - one.max);
}

function differ(one: Range, other: Range): boolean {
  return Math.abs(aheadMs(one, other)) > TOLERANCE_MS;
}

/**
 * A master's clock is wrong if it differs from those of all other masters. Unless two of those agree with each other,
 * it must also differ from the worker's clock.
 */
function measuredSkew(masters: MasterObservation[]): Occurrence[] {
  const clocks = masters.flatMap(({ name, host }) =>
    host?.known ? { name, range: host.value.clockAheadMs, source: host.source } : [],
  );
  return clocks.flatMap(({ name, range, source }): Occurrence | [] => {
    const [first, ...more] = clocks.filter((other) => other.name !== name);
    if (!first || ![first, ...more].every((other) => differ(range, other.range))) return [];
    const othersAgree = more.some((other) => !differ(first.range, other.range));
    if (!othersAgree && !differ(range, { min: 0, max: 0 })) return [];
    const ms = aheadMs(range, first.range);
    const direction = ms > 0 ? 'ahead of' : 'behind';
    const skew = `at least ${formatDuration(Math.abs(ms), { pad: false })} ${direction} ${first.name}`;
    return {
      severity: Math.abs(ms) >= CRITICAL_MS ? 'critical' : 'warning',
      node: name,
      sentence: `the clock on ${name} is ${skew}`,
      evidence: [{ fact: `clock on ${name}: ${skew}`, source }],
    };
  });
}

/** An archive has only what etcd and the alerts report. etcd names the peer by its member ID. */
function reportedSkew(observation: Observation): Occurrence | undefined {
  const { masters } = observation;
  const drifts = masters.flatMap((master) =>
    persistentErrorsOf(master, 'clockDrift').map((error) => ({ master, error })),
  );
  const alerts = alertFacts(observation, ({ name }) => clockAlerts.test(name));
  if (drifts.length + alerts.length === 0) return undefined;
  const isNamed = ({ name, member }: MasterObservation) =>
    drifts.length === 0
      ? alertFacts(observation, (alert) => clockAlerts.test(alert.name) && alert.target === name).length > 0
      : drifts.some(({ error }) =>
          error.message.includes(`remote-peer-id ${valueOf(member?.self)?.memberId}`),
        );
  const [only, ...more] = masters.filter(isNamed);
  const [, drift] = /clock-drift ([\dhm]+)/.exec(drifts[0]?.error.message ?? '') ?? [];
  const amount = drift === undefined ? 'is not synchronized' : `is off by ${drift}s`;
  const errors = [...drifts.map(({ master, error }) => loggedFact(master, error)), ...alerts];
  const where =
    only && more.length === 0
      ? { node: only.name, sentence: `the clock on ${only.name} ${amount}` }
      : { headline: 'a clock is off', sentence: `the clock on at least one node ${amount}` };
  return { severity: 'warning', ...where, evidence: [], errors };
}
