import { z } from 'zod';

const words = z.array(z.string()).default([]);
const containerSchema = z.object({
  name: z.string(),
  command: words,
  args: words,
  env: z.array(z.object({ name: z.string(), value: z.string().optional() })).default([]),
});
const specSchema = z.object({ containers: z.array(containerSchema) });

const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;

/**
 * The quota in the spec of an etcd pod: a flag on kubeadm, and a variable on OpenShift. Undefined if the quota is
 * disabled, or may be set elsewhere.
 */
export function etcdQuotaIn(spec: unknown): number | undefined {
  const etcd = specSchema.safeParse(spec).data?.containers.find(({ name }) => name === 'etcd');
  if (!etcd) return undefined;
  const line = [...etcd.command, ...etcd.args].join(' ');
  const variable = (wanted: string) => etcd.env.findLast(({ name }) => name === wanted);
  if (line.includes('-config-file') || variable('ETCD_CONFIG_FILE')) return undefined;
  const flag = [...line.matchAll(/-quota-backend-bytes[= ](\S+)/g)].at(-1)?.[1];
  // A wrapper script could set it.
  const unset = /^(\S*\/)?etcd( |$)/.test(line) ? '0' : '';
  const quota = flag ?? (variable('ETCD_QUOTA_BACKEND_BYTES') ?? { value: unset }).value ?? '';
  return /^\d{1,15}$/.test(quota) ? Number(quota) || DEFAULT_QUOTA_BYTES : undefined;
}
