import { type Check, good, warning, wrong } from '../../domain/check.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import type { JudgedLine } from '../engine/approve/audit-signers.ts';
import type { LineFault } from '../engine/approve/line-faults.ts';

type Votes = ClusterConnection['policy']['votes'];

/** Every cluster repeats the checks of a shared file, and the results of many clusters must fit in one payload. */
const MAX_DETAILED = 20;
const MAX_NUMBERS = 200;

/** Returns the number of people who can approve, and then a check for each line that needs attention. */
export function reportLines(lines: JudgedLine[], file: string, votes: Votes): Check[] {
  const usable = lines.filter(({ approves }) => approves);
  const faults = lines.flatMap(({ number, fault }) => (fault ? [{ number, ...fault }] : []));
  const total = checkCount(
    usable,
    faults.map(({ number }) => number),
    file,
    votes,
  );
  const found = [
    ...faults.map((fault) => ({ fault, report: total.state === 'wrong' ? wrong : warning })),
    ...notices(lines).map((fault) => ({ fault, report: warning })),
  ];
  const checks = found
    .slice(0, MAX_DETAILED)
    .map(({ fault: { number, what, remedy }, report }) =>
      report(`approvers/${number}`, `Line ${number} of ${file} ${what}`, remedy),
    );
  const rest = found.slice(MAX_DETAILED);
  if (!rest[0]) return [total, ...checks];
  const sentence = `More problems in ${file}: ${lineList(rest.map(({ fault }) => fault.number))}`;
  const remedy = 'Fix the lines above, then run `cpr doctor` again to see these.';
  return [total, ...checks, rest[0].report('approvers/more', sentence, remedy)];
}

/** At most one warning for each line that works: it expires soon, or it repeats the key of someone else. */
function notices(lines: JudgedLine[]): (LineFault & { number: number })[] {
  const owners = Map.groupBy(
    lines.filter(({ approves, isAuthority }) => approves && !isAuthority),
    ({ fingerprint }) => fingerprint,
  );
  return lines.flatMap(({ number, fault, expiry, approves, isAuthority, fingerprint, names }) => {
    if (expiry && !fault) return [{ number, ...expiry }];
    const first = approves && !isAuthority ? owners.get(fingerprint)?.[0] : undefined;
    if (!first || first.names.some((name) => names.includes(name))) return [];
    const what = `has the same key as line ${first.number}, so both count as one person`;
    return [
      {
        number,
        what,
        remedy: "Give each person their own key, or put one person's names on one line, separated by commas.",
      },
    ];
  });
}

function checkCount(usable: JudgedLine[], faulty: number[], file: string, votes: Votes): Check {
  const name = 'approvers';
  // A CA with a pattern can issue certificates to any number of people.
  if (usable.some(({ isAuthority, patterns }) => isAuthority && patterns.length > 0))
    return good(name, 'Approvers: anyone with a certificate from your CA');
  const count = countPeople(usable);
  const people = `${count} ${count === 1 ? 'person' : 'people'}`;
  const needed = { quorumRestore: 2, ...votes };
  const first = (['reversible', 'irreversible', 'breakGlass', 'quorumRestore'] as const).find(
    (kind) => needed[kind] > count,
  );
  if (first === undefined) return good(name, `Approvers: ${people}`);
  const fix = faulty.length > 0 ? `Fix ${lineList(faulty)} of ${file}` : `Add people to ${file}`;
  // With nobody to approve, no number of votes is low enough.
  const remedy = count === 0 ? `${fix}.` : `${fix}, or lower \`policy.votes.${first}\`.`;
  const what = `Approvers: ${people}, but \`policy.votes.${first}\` requires ${needed[first]}`;
  // These two are rarely needed, so this is only a warning.
  return first === 'breakGlass' || first === 'quorumRestore'
    ? warning(name, what, remedy)
    : wrong(name, what, remedy);
}

/** Neither a name nor a key can approve twice, so the names that keys connect are one person. */
function countPeople(usable: JudgedLine[]): number {
  const people = new Map<string, Set<string>>();
  // Each name of a CA gets a certificate for a key of its own.
  const identities = usable.flatMap(({ isAuthority, names, fingerprint }) =>
    isAuthority ? names.map((name) => [name]) : [[...names, `\n${fingerprint}`]],
  );
  for (const ids of identities) {
    const person = new Set(ids.flatMap((id) => Array.from(people.get(id) ?? [id])));
    for (const id of person) people.set(id, person);
  }
  return new Set(people.values()).size;
}

function lineList(numbers: number[]): string {
  const more = numbers.length > MAX_NUMBERS ? ` and ${numbers.length - MAX_NUMBERS} more` : '';
  return `${numbers.length === 1 ? 'line' : 'lines'} ${numbers.slice(0, MAX_NUMBERS).join(', ')}${more}`;
}
