import { type Blame, type Difference, referenceNames } from '../../cluster/host/differences.ts';
import { asSentence, cutMiddle } from '../../text.ts';

export function describeBlame(node: string, { blamed, isCertain }: Blame): string {
  const clauses = [...new Set(blamed.map(describeDifference))].slice(0, 3).join('; ');
  const isGuess = !isCertain && !blamed.some(({ choice }) => choice === 'revert');
  return asSentence(`on ${node}, ${clauses}`) + (isGuess ? ' No error confirms that this is the cause.' : '');
}

/** What differs, as a clause that starts with the file. */
export function describeDifference(difference: Difference): string {
  const { path, defect, doubt, reference, setting, sha256, found, expected } = difference;
  if (defect ?? doubt) return `${path} ${defect ?? doubt}`;
  if (setting === undefined && found.length + expected.length === 0)
    return sha256 === 'missing' ? `${path} is missing` : `${path} is empty`;
  const name = referenceNames[reference];
  if (found.length === 0) return `${path} lacks ${summaryOf(expected)}, which ${name} has`;
  if (expected.length === 0) return `${path} has ${summaryOf(found)}, which ${name} does not have`;
  return `${path} has ${summaryOf(found)} where ${name} has ${summaryOf(expected)}`;
}

function summaryOf([first = '', second]: string[]): string {
  const text = cutMiddle(first.replace(/^(\s|\\t)*(- )?/, ''), 120);
  return second === undefined ? `"${text}"` : `"${text} …"`;
}

/** The lines that reverting removes and adds. */
export function diffOf({ found, expected }: Difference): string[] {
  return [...found.map((line) => `-${line}`), ...expected.map((line) => `+${line}`)];
}
