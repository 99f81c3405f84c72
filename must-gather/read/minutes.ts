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

/** A line's time in ms, using the year that puts it closest to `otherMs`. */
export function timeNear(minute: string, otherMs: number): number {
  const year = new Date(otherMs).getUTCFullYear();
  const times = [year - 1, year, year + 1]
    .map((one) => Date.parse(`${one}-${minute.replace(' ', 'T')}:00Z`))
    .filter((time) => !Number.isNaN(time));
  const [nearest = otherMs] = times.sort((one, other) => Math.abs(one - otherMs) - Math.abs(other - otherMs));
  return nearest;
}
