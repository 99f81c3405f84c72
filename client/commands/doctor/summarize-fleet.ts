import { type Check, good } from '../../../domain/check.ts';
import { plural } from '../../render/text.ts';
import type { Group } from './render.ts';

const MAX_NAMED = 5;

/** Lists each kind of problem once, with the details of the first cluster that has it. Failures come last. */
export function summarizeFleet(groups: readonly Group[]): Group {
  const clusters = groups
    .filter(({ cluster }) => cluster !== undefined)
    .toSorted((one, other) => one.title.localeCompare(other.title));
  const problems = clusters.flatMap(({ title, checks }) =>
    checks.filter(({ state }) => state !== 'good').map((check) => ({ cluster: title, check })),
  );
  const passed = clusters.length - new Set(problems.map(({ cluster }) => cluster)).size;
  // A name such as `master/cp-a` has a part that differs between clusters.
  const kinds = [
    ...Map.groupBy(problems, ({ check }) => `${check.state} ${check.name.split('/')[0]}`).values(),
  ];
  const checks = kinds
    .map((same) => describe(same[0]!.check, [...new Set(same.map(({ cluster }) => cluster))]))
    .toSorted((one, other) => Number(one.state === 'wrong') - Number(other.state === 'wrong'));
  return {
    title: `${clusters.length} clusters (\`cpr doctor -o wide\` lists every check)`,
    checks:
      passed === 0 ? checks : [good('clusters', `${plural(passed, 'cluster')} passed all checks`), ...checks],
  };
}

function describe(check: Check, [first, ...others]: string[]): Check {
  const more = others.length > MAX_NAMED ? ` and ${others.length - MAX_NAMED} more` : '';
  const also = others.length === 0 ? '' : ` (also on ${others.slice(0, MAX_NAMED).join(', ')}${more})`;
  return { ...check, sentence: `${first}: ${check.sentence}${also}` };
}
