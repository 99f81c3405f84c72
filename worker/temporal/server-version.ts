export const OLDEST_SERVER = '1.28';

/** False for a version in another format, which Temporal Cloud may report. */
export function isOutdatedServer(version: string): boolean {
  return /^\d+\.\d+/.test(version) && version.localeCompare(OLDEST_SERVER, 'en', { numeric: true }) < 0;
}
