import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';

const manual = readFileSync(new URL('../../../../docs/admin-api.md', import.meta.url), 'utf8');

/** The commands that users copy from the documentation: the maintenance task and the etcdrecovery endpoint. */
export const [patchCommand = '', postCommand = ''] = [...manual.matchAll(/^```bash\n(.*?)^```/gms)].map(
  ([, command = '']) => command,
);

interface Names {
  port: number;
  subscription: string;
  group: string;
  cluster: string;
}

/** Runs a documented command in a shell, against the test server's port. */
export async function runDocumentedCommand(
  command: string,
  { port, subscription, group, cluster }: Names,
): Promise<{ head: string; body: string }> {
  const typed = command.replace('localhost:8443', `localhost:${port}`).replace('curl', 'curl -s -i');
  const names = { AZURE_SUBSCRIPTION_ID: subscription, RESOURCEGROUP: group, CLUSTER: cluster };
  const env = { PATH: process.env['PATH'], ...names };
  const { stdout } = await promisify(execFile)('bash', ['-c', typed], { env });
  const [head = '', ...body] = stdout.split('\r\n\r\n');
  return { head, body: body.join('\r\n\r\n') };
}

/** The operation URL from the response headers. */
export function addressIn(head: string): string {
  return /^azure-asyncoperation: (.*?)\r?$/im.exec(head)?.[1] ?? '';
}

export function idIn(address: string): string {
  return new URL(address).pathname.split('/').at(-1)!;
}
