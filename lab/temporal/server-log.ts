import { readFile } from 'node:fs/promises';

const lastLines = 5;

/**
 * True if the server exited because a port was in use. Searches the whole log, because the server (1.29) then crashes
 * and appends a 200-line stack trace.
 */
export async function portWasTaken(logFile: string): Promise<boolean> {
  return (await linesOf(logFile)).some((line) => line.includes('address already in use'));
}

/** Why a server did not start: the first error in its log, and the last lines. */
export async function startFailure(logFile: string, how: string): Promise<string> {
  const lines = await linesOf(logFile);
  const firstError = lines.find((line) => /level=ERROR|^(Error|panic):/.test(line));
  const end = lines.slice(-lastLines);
  const shown = firstError === undefined || end.includes(firstError) ? end : [firstError, '…', ...end];
  return [`The Temporal server ${how} before it was ready; its log ${logFile} ends with:`, ...shown].join(
    '\n    ',
  );
}

async function linesOf(logFile: string): Promise<string[]> {
  const log = await readFile(logFile, 'utf8').catch(() => '');
  return log.trim().split('\n');
}
