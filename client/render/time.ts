import { formatDuration } from '../../domain/text.ts';
import { oneLine } from './text.ts';

/** "04:05 CET", in the reader's time zone (`TZ`), with the date if it is not the day of `now`. */
export function formatTime(iso: string | Date, now: number): string {
  const at = new Date(iso);
  return Number.isNaN(at.getTime()) ? oneLine(String(iso)) : `${localTime(at, now, 'minute')} ${zoneOf(at)}`;
}

/** Formats every ISO timestamp in a sentence with `formatTime`. */
export function withLocalTimes(sentence: string, now: number): string {
  return sentence.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (time) => formatTime(time, now));
}

/** "04:05:06", for a column of times: like `formatTime`, with seconds and without the zone. */
export function timeOfDay(iso: string | Date, now: number): string {
  const at = new Date(iso);
  return Number.isNaN(at.getTime()) ? oneLine(String(iso)) : localTime(at, now, 'second');
}

function localTime(at: Date, now: number, to: 'minute' | 'second'): string {
  const time = [at.getHours(), at.getMinutes(), ...(to === 'second' ? [at.getSeconds()] : [])].map(twoDigits);
  const day = dayOf(at);
  const date = day === dayOf(new Date(now)) ? '' : `${day} `;
  return `${date}${time.join(':')}`;
}

function dayOf(at: Date): string {
  return [at.getFullYear(), at.getMonth() + 1, at.getDate()].map(twoDigits).join('-');
}

function twoDigits(count: number): string {
  return String(count).padStart(2, '0');
}

/** Each English locale has abbreviations ("CET", "EST") only for its own region, and uses "GMT+9" elsewhere. */
function zoneOf(at: Date): string {
  const names = ['en-GB', 'en-US', 'en-AU', 'en-IN'].map((locale) => zoneIn(locale, at));
  return names.find((name) => !/^GMT[+-]/.test(name)) ?? names[0]!;
}

function zoneIn(locale: string, at: Date): string {
  const parts = new Intl.DateTimeFormat(locale, { timeZoneName: 'short' }).formatToParts(at);
  return parts.find(({ type }) => type === 'timeZoneName')?.value ?? 'UTC';
}

/** "12 min": only the largest unit. */
export function formatAge(iso: string | Date, now: number): string {
  const age = Math.max(0, now - new Date(iso).getTime());
  return formatDuration(age).split(' ').slice(0, 2).join(' ');
}

/** "12 s ago", "in 3 min 05 s". */
export function formatRelative(iso: string | Date, now: number): string {
  const difference = new Date(iso).getTime() - now;
  if (Number.isNaN(difference)) return 'at an unknown time';
  return difference <= 0 ? `${formatDuration(-difference)} ago` : `in ${formatDuration(difference)}`;
}
