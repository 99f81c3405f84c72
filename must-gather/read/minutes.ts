const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** `11-10 14:17`. Journal lines have no year, and seconds are not needed. */
export function minuteOf(month: string, day: string, clock: string): string {
  return `${String(months.indexOf(month) + 1).padStart(2, '0')}-${day.padStart(2, '0')} ${clock}`;
}

/** A log covers one week, so January is later than December. */
export function isLater(minute: string, other: string): boolean {
  const [month, otherMonth] = [minute.slice(0, 2), other.slice(0, 2)];
  if (month === '01' && otherMonth === '12') return true;
  return !(month === '12' && otherMonth === '01') && minute > other;
}

export function minutesBetween(earlier: string, later: string): number {
  // Any leap year will do.
  const [from = 0, to = 0] = [earlier, later].map((minute) =>
    Date.parse(`2024-${minute.replace(' ', 'T')}:00Z`),
  );
  const minutesOfYear = 366 * 24 * 60;
  return ((to - from) / 60_000 + minutesOfYear) % minutesOfYear;
}

/** A log can end after the time recorded for its archive: collection takes a while, and a zip file has no time zone. */
export const LOG_LEAD_MS = 24 * 3_600_000;

/** A line's time in ms, using the year that puts it closest to `otherMs` but not after `latestMs`. */
export function timeNear(minute: string, otherMs: number, latestMs = otherMs + LOG_LEAD_MS): number {
  const nearMs = Math.min(otherMs, latestMs);
  const year = new Date(nearMs).getUTCFullYear();
  // February 29 can be four years ago, and parses as March 1 in the other years.
  const times = [1, 0, -1, -2, -3, -4]
    .map((offset) => Date.parse(`${year + offset}-${minute.replace(' ', 'T')}:00Z`))
    .filter((time) => time <= latestMs && new Date(time).getUTCDate() === Number(minute.slice(3, 5)));
  const [nearest = nearMs] = times.sort((one, other) => Math.abs(one - nearMs) - Math.abs(other - nearMs));
  return nearest;
}
