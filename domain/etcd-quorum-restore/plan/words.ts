import { listOf } from '../../text.ts';
import { progressText, timeText } from '../facts.ts';
import type { QuorumPins, Source } from './pins.ts';

export function sourceText({ way, node, path }: Source): string {
  if (way === 'survivor') return `the member that still runs on ${node}`;
  return `${way === 'copy' ? 'a copy of' : 'the snapshot'} ${path} on ${node}`;
}

const reasons: Record<Source['way'], string> = {
  survivor: 'The newest data is in',
  copy: 'The member with the longest log does not answer, so the newest data is in',
  snapshot: 'No data directory has newer data than',
};

/** `all`: what loses least first. */
export function whyThisSource(source: Source, all: Source[]): string {
  const other = all.find((one) => one.node !== source.node || one.path !== source.path);
  const why = source === all[0] ? reasons[source.way] : 'Instead of what loses least, a person has chosen';
  const besides = other
    ? ` Another way: --way ${other.way} --node ${other.node}, with ${progressText(other)}.`
    : '';
  return `Too few members are left with their data. ${why} ${sourceText(source)}.${besides}`;
}

/** From which revision and time to which. It promises no more than the source itself shows. */
export function lossText({ restore, lastSeen }: QuorumPins): string {
  if (!restore) return 'No acknowledged write is lost.';
  const { source } = restore;
  const [log, rest] =
    source.way === 'copy'
      ? [', and what its log has committed beyond that', 'the rest of that log, and ']
      : ['', ''];
  const signs = [
    ...(lastSeen.revision > source.revision ? [`revision ${lastSeen.revision}`] : []),
    ...(lastSeen.until !== undefined && lastSeen.until > (source.until ?? '')
      ? [timeText(lastSeen.until)]
      : []),
  ];
  const end = signs.length > 0 ? `writes up to ${listOf(signs)}` : 'no later one';
  return `Kept: everything up to ${progressText(source)}${log}. Lost: ${rest}any later write. The masters that answer tell of ${end}.`;
}

/** What nobody but people can know, and what they say by approving. */
export function confirmations({ silent, off, intact }: QuorumPins): string[] {
  const unseen = silent.filter((node) => !off.includes(node));
  return [
    ...unseen.map((node) => `${node} does not answer, and may have newer data.`),
    ...(off.length > 0
      ? [`By approving you confirm that these machines are off, and stay off: ${listOf(off)}.`]
      : []),
    ...(intact.length > 0
      ? [`By approving you confirm that the data on ${listOf(intact)} was not set back.`]
      : []),
  ];
}
