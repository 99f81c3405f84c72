import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { cutMiddle } from '../../../domain/text.ts';
import { labeled, type Style } from '../../render/text.ts';

/** The maximum length of an error, which is about five lines of output. */
const ERROR_LENGTH = 330;

/** Masters often log the same error, so errors that end alike are shown once. */
export function distinctErrors(finding: Finding | undefined): string[] {
  const distinct = Map.groupBy(finding?.errors ?? [], ({ fact }) => fact.replaceAll(/\d+/g, '').slice(-40));
  return [...distinct.values()].map(([error]) => error!.fact);
}

export function renderErrors(finding: Finding | undefined, count: number, style: Style): string {
  return distinctErrors(finding)
    .slice(0, count)
    .map((error) => labeled('Error', shortened(error), style))
    .join('\n');
}

/**
 * Shortens an error to fit the screen. Paths and IDs are shortened first, because a word that is longer than
 * a line cannot be wrapped. If the error is still too long, its trailing key="value" fields are removed, and
 * then its middle.
 */
function shortened(error: string): string {
  const whole = error.replaceAll(/\S{70,}/g, (word) => cutMiddle(word, 68));
  const text = whole.length <= ERROR_LENGTH ? whole : whole.replace(/( \w+="[^"]*")+$/, '');
  if (text.length <= ERROR_LENGTH) return text;
  const [head, tail] = [text.slice(0, ERROR_LENGTH / 2), text.slice(-ERROR_LENGTH / 2)];
  return `${head.replace(/ \S*$/, '')} … ${tail.replace(/^\S* /, '')}`;
}
