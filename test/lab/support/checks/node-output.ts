import type { Lab } from '../../../../lab/lab.ts';

/** The output of a script that runs as root. A failure becomes part of it, so that a check reports it. */
export async function root(lab: Lab, node: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await lab.sh(node, ['bash', '-c', script]);
  return code === 0 ? stdout.trim() : `${stdout.trim()} (exit code ${code}: ${stderr.trim()})`;
}

export function unless(holds: boolean, fault: string): string[] {
  return holds ? [] : [fault];
}
