import type { Lab } from '../../handle.ts';

/** Atomically writes a file that only root can read. */
export function writeSecret(lab: Lab, node: string, path: string, content: string): Promise<void> {
  return write(lab, node, path, content, 'umask 077; cat > "$1.new" && mv -fT "$1.new" "$1"');
}

/** Keeps the owner and mode of an existing file. */
export function overwrite(lab: Lab, node: string, path: string, content: string): Promise<void> {
  return write(lab, node, path, content, 'cat > "$1"');
}

async function write(lab: Lab, node: string, path: string, input: string, script: string): Promise<void> {
  const { code, stderr } = await lab.sh(node, ['sh', '-c', script, 'sh', path], { input });
  if (code !== 0) throw new Error(`${node}: cannot write ${path}: ${stderr.trim()}`);
}

/** Returns undefined if the file does not exist. */
export async function readText(lab: Lab, node: string, path: string): Promise<string | undefined> {
  const { code, stdout } = await lab.sh(node, ['cat', path]);
  return code === 0 ? stdout : undefined;
}

/** The kubelet's journal after `since`, or since the node's last boot, across restarts. */
export async function kubeletJournal(lab: Lab, node: string, since: Date | 'boot'): Promise<string> {
  const from = since === 'boot' ? '--boot' : `--since=@${Math.floor(since.getTime() / 1000)}`;
  const { stdout } = await lab.sh(node, ['journalctl', '-u', 'kubelet', from, '-o', 'cat']);
  return stdout;
}

export async function journalShows(
  lab: Lab,
  node: string,
  message: RegExp,
  since: Date | 'boot',
): Promise<true | string> {
  return message.test(await kubeletJournal(lab, node, since)) || `no match for ${message} in the journal yet`;
}
