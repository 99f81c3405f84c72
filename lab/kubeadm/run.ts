import type { RunOptions } from '../../lib/process.ts';
import { scaled } from '../host/wait.ts';
import { inNode } from '../node/node.ts';
import type { LabSettings } from '../settings.ts';

const TIMEOUT_MS = 10 * 60_000;

interface KubeadmOptions extends Pick<RunOptions, 'signal' | 'onLine'> {
  /** The content of the file for `--config`. It is removed afterwards, so that no runbook can rely on it. */
  config?: string;
}

/** Runs kubeadm on a node and resolves to its stdout. Throws with its last lines if it fails. */
export async function kubeadm(
  settings: LabSettings,
  node: string,
  args: readonly string[],
  { config, ...options }: KubeadmOptions = {},
): Promise<string> {
  const withConfig = `f=$(mktemp) && trap 'rm -f "$f"' EXIT && cat > "$f" && kubeadm "$@" --config "$f"`;
  const command = config === undefined ? ['kubeadm'] : ['sh', '-c', withConfig, 'sh'];
  const { code, stdout, stderr } = await inNode(settings, node, [...command, ...args], {
    ...options,
    input: config ?? '',
    timeoutMs: scaled(TIMEOUT_MS),
  });
  if (code === 0) return stdout;
  const lastLines = (stderr.trim() || stdout.trim()).split('\n').slice(-8).join('\n');
  throw new Error(`kubeadm ${args.join(' ')} exited with code ${code} on ${node}:\n${lastLines}`);
}
