import type { HostState } from '../../cluster/host.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { formatDuration } from '../../text.ts';
import type { FindingDefinition, Occurrence } from '../definition.ts';
import { loggedFact } from '../own-errors.ts';
import { persistentErrorsOf } from '../programs.ts';
import { alertFacts, clockAlerts } from './archive.ts';

export const clockFindings = {
  ClockSkew: {
    headline: ['the clock on NODE is wrong', 'the clock on NODE is off'],
    commands: ['timedatectl', 'chronyc tracking'],
    find: ({ observation }) =>
      observation.origin === 'must-gather' ? reportedSkew(observation) : measuredSkew(observation.masters),
  },
} satisfies Record<string, FindingDefinition>;

/** etcd warns at one second. */
const TOLERANCE_MS = 2000;
/** Certificates are backdated by this much, so a larger skew makes new ones invalid. */
const CRITICAL_MS = 5 * 60_000;

type Range = HostState['clockAheadMs'];

/** The smallest difference that the measurements allow; negative if `one` is behind. */
function aheadMs(one: Range, other: Range): number {
  return Math.max(0, one.min - other.max) - Math.max(0, other.min - one.max);
}

function differ(one: Range, other: Range): boolean {
  return Math.abs(aheadMs(one, other)) > TOLERANCE_MS;
}

/** A master is wrong if it differs from all others. If those do not form a majority, the worker's clock decides. */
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
    const skew = `at least ${formatDuration(Math.abs(ms), { pad: false })} ${ms > 0 ? 'ahead of' : 'behind'} ${first.name}`;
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
      ? alerts.some(({ fact }) => fact.endsWith(` ${name}`))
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
