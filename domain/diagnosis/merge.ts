import { sentenceCase } from '../text.ts';
import { isCause, isCausedBy } from './causes/causes.ts';
import { type Finding, findings, headlineOf } from './finding.ts';

const everywhere = 'every master';

/** Reports a failure that all masters share once, because it has one origin, such as a change rolled out to each. */
export function mergeAcrossMasters(found: Finding[], masters: number): Finding[] {
  const shared = [...Map.groupBy(found.filter(isMergeable), signatureOf).values()].filter(
    (group) => masters > 1 && new Set(group.map(({ node }) => node)).size === masters,
  );
  return found.flatMap((finding) => {
    const group = shared.find((one) => one.includes(finding));
    if (group) return finding === group[0] ? merged(finding, group) : [];
    const cause = shared.flat().find((one) => isCausedBy(finding, one));
    return cause ? { ...finding, cause: { code: cause.code } } : finding;
  });
}

/** A runbook needs its node. Without an error or a setting, nothing shows that the failures are the same. */
function isMergeable(finding: Finding): boolean {
  const { code, node, remedy, misconfiguration, errors } = finding;
  const isExplained = misconfiguration !== undefined || (errors !== undefined && 'program' in findings[code]);
  return isCause(finding) && node !== undefined && 'page' in remedy && isExplained;
}

/** Restart counts, addresses and times in an error differ between masters. */
function signatureOf({ code, node = '', severity, sentence, errors, misconfiguration }: Finding): string {
  if (misconfiguration) return JSON.stringify([code, severity, misconfiguration]);
  return [code, severity, sentence, errors?.[0]?.fact]
    .join()
    .replaceAll(node, '')
    .replaceAll(/\d+( restarts?)?/g, '');
}

function merged(first: Finding, group: Finding[]): Finding {
  const { node = '', consequences: _, working: __, ...finding } = first;
  // A short name, such as `a`, also occurs inside other words.
  const generalize = (text: string) =>
    text.replaceAll(/[\w/.-]*\w/g, (word) => (word === node ? everywhere : word));
  return {
    ...finding,
    headline: generalize(headlineOf(first)),
    sentence: sentenceCase(generalize(first.sentence)),
    evidence: group.flatMap(({ evidence }) => evidence),
    ...(first.commandsOn && { commandsOn: 'each master' }),
  };
}
