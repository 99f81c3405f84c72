import type { Lab } from '../../../lab/lab.ts';

/** The ID of the leader, as reported by the member on `node`. */
export async function etcdLeader(lab: Lab, node = 'master-0'): Promise<string> {
  const text = await lab.etcdctl(node, ['endpoint', 'status', '-w', 'json']);
  // IDs have 64 bits, so parsing the JSON would lose digits.
  return /"leader":(\d+)/.exec(text)?.[1] ?? 'none';
}
