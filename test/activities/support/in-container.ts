import { readFileSync } from 'node:fs';

const library = readFileSync(new URL('../../../activities/shell/lib/container.sh', import.meta.url), 'utf8');

/** A command line that calls `container::exec` alone. */
export function inContainer(id: string, seconds: number, command: string): string[] {
  return [
    'bash',
    '-euc',
    `CPR_NONCE=1\ncpr::show_progress() { :; }\n${library}\ncontainer::exec "$@"`,
    'bash',
    id,
    String(seconds),
    'sh',
    '-c',
    command,
  ];
}

/** `expected`: exit code, stdout and stderr. */
export const containerCases = [
  {
    title: 'keeps a warning out of stdout',
    seconds: 60,
    command: 'echo warning >&2; echo {}',
    expected: [0, '{}\n', 'warning\n'],
  },
  {
    title: 'keeps the output of a command that fails',
    seconds: 60,
    command: 'printf "a\\n\\nb"; echo why >&2; exit 3',
    expected: [3, 'a\n\nb', 'why\n'],
  },
  { title: 'passes on empty output', seconds: 60, command: ':', expected: [0, '', ''] },
  {
    title: 'kills a command at its timeout',
    seconds: 1,
    command: 'exec tail -f /dev/null',
    expected: [124, '', 'timed out after 1 s\n'],
  },
];
