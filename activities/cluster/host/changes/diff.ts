import { diffArrays } from 'diff';
import { stringify } from 'yaml';
import { redactSetting } from './redact-setting.ts';

/** Limits the length of a diff, because the observation is stored in Temporal. */
const MAX_LINES = 40;
/** Limits the comparison, which takes quadratic time. */
const MAX_CHANGED_LINES = 2000;

/** The removed and added lines, redacted. Undefined if the files differ too much. */
export function redactedDiff(before: string, after: string): string[] | undefined {
  const parts = diffArrays(settingsIn(before), settingsIn(after), { maxEditLength: MAX_CHANGED_LINES });
  if (!parts) return undefined;
  const lines = parts
    .filter(({ added, removed }) => added || removed)
    .flatMap(({ added, value }) => value.map((line) => [added ? '+' : '-', line] as const));
  // Removed and added lines are limited separately, so that the diff of a replaced file does not show only removals.
  const counts = { '-': 0, '+': 0 };
  const shown = lines.filter(([sign]) => ++counts[sign] <= MAX_LINES / 2);
  const omitted = Object.entries(counts).filter(([, count]) => count > MAX_LINES / 2);
  return [
    ...shown.map(([sign, line]) => `${sign}${redactSetting(line)}`),
    ...omitted.map(([sign, count]) => `${sign}… and ${count - MAX_LINES / 2} more`),
  ];
}

/** One setting per line: OpenShift's manifests are one line of JSON, and a variable holds all the kubelet's flags. */
function settingsIn(text: string): string[] {
  return asYaml(text)
    .split(/\r?\n/)
    .flatMap((line) => (/^\w+_ARGS=/.test(line) ? line.split(/(?<=ARGS="?)(?=--)| (?=--)|(?="$)/) : line))
    .filter((line) => line.trim() !== '');
}

function asYaml(text: string): string {
  try {
    return stringify(JSON.parse(text), { lineWidth: 0 });
  } catch {
    return text;
  }
}
