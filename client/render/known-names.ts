import { didYouMean, listKnown } from '../../domain/did-you-mean.ts';

/** "Known clusters: a, b. Did you mean a?", for an error about an unknown name. */
export function knownNames(what: string, input: string, known: readonly string[]): string {
  const completions = known.filter((name) => name.startsWith(input));
  const suggestion = completions.length === 1 ? completions[0] : didYouMean(input, known);
  const list = listKnown(what, input, known);
  return suggestion ? `${list} Did you mean ${suggestion}?` : list;
}

/** The names that contain the input, or else the closest match for a typo. */
export function nearNames(input: string, known: readonly string[]): string[] {
  const matches = known.filter((name) => name.toLowerCase().includes(input.toLowerCase()));
  if (matches.length > 0) return matches.slice(0, 5);
  const suggestion = didYouMean(input, known);
  return suggestion === undefined ? [] : [suggestion];
}
