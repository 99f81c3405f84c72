import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { lastLine, runBounded } from '../bounded-command.ts';
import type { ClusterConnection } from '../cluster.ts';

/** Lists worker nodes without a known host key. Opens no connection. Throws if ssh cannot read its configuration. */
export async function withoutHostKey(
  { ssh, masters, nodeAccess }: ClusterConnection,
  workers: string[],
  signal: AbortSignal,
): Promise<string[]> {
  if (nodeAccess === 'pod' || workers.length === 0) return [];
  const run = (...argv: string[]) =>
    runBounded(argv, '', { timeoutMs: 10_000, stdoutBytes: 100_000, signal });
  // Worker nodes use the SSH settings of the first master.
  const [master = ''] = Object.keys(masters);
  const config = ssh.config ? ['-F', ssh.config] : [];
  const { code, stdout, stderr } = await run(
    'ssh',
    '-G',
    ...config,
    '--',
    masters[master]?.sshHost ?? master,
  );
  if (code !== 0) throw new Error(`ssh -G failed: ${lastLine(stderr)}`);
  if (/^knownhostscommand /m.test(stdout)) return [];
  // ssh prints the paths unquoted, and one may contain spaces.
  const files = [...stdout.matchAll(/^(?:user|global)knownhostsfile (.+)$/gm)]
    .flatMap(([, paths = '']) => paths.split(/ (?=[/~])/))
    .map((path) => path.replace(/^~/, homedir()))
    .filter((path) => existsSync(path));
  const missing = new Set(workers);
  // ssh-keygen also matches hashed names, patterns and CAs.
  for (const file of files)
    for (const name of missing)
      if ((await run('ssh-keygen', '-F', name, '-f', file)).code === 0) missing.delete(name);
  return [...missing];
}
