import { globSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

/** PIDs of the dev servers and their watchers whose arguments contain this text. */
export function serverPidsMatching(text: string): number[] {
  return globSync('/proc/[0-9]*/cmdline')
    .filter((file) => {
      try {
        const command = readFileSync(file, 'utf8');
        return command.includes(text) && command.includes('start-dev');
      } catch {
        return false;
      }
    })
    .map((file) => Number(file.split('/')[2]));
}

/** Waits until `holds` is true. Fails after `seconds`, which is longer than any healthy run needs. */
export async function until(holds: () => boolean | Promise<boolean>, seconds = 60): Promise<void> {
  const deadline = AbortSignal.timeout(seconds * 1000);
  while (!(await holds())) await sleep(50, undefined, { signal: deadline });
}
