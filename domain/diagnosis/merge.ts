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

/**
 * A finding with a runbook is not merged, because the runbook needs its node. Neither is a finding without an error or
 * a misconfiguration, because nothing then shows that the masters fail in the same way.
 */
function isMergeable(finding: Finding): boolean {
  const { code, node, remedy, misconfiguration, errors } = finding;
  const isExplained = misconfiguration !== undefined || (errors !== undefined && 'program' in findings[code]);
  return isCause(finding) && node !== undefined && 'page' in remedy && isExplained;
}

/**
 * Identifies equal failures. Node names and numbers are ignored, because restart counts, addresses and times differ
 * between masters.
 */
function signatureOf({ code, node = '', severity, sentence, errors, misconfiguration }: Finding): string {
  if (misconfiguration) return JSON.stringify([code, severity, misconfiguration]);
  return [code, severity, sentence, errors?.[0]?.fact]
    .join()
    .replaceAll(node, '')
    .replaceAll(/\d+( restarts?)?/g, '');
}

function merged(first: Finding, group: Finding[]): Finding {
  const { node = '', consequences: _, working: __, ...finding } = first;
  // Only whole words are replaced, because a short node name, such as `a`, also occurs inside other words.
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
