import { parse } from 'yaml';
import { z } from 'zod';
import type { KubeletEvidence, StaticPodManifest } from '../../../../domain/cluster/observation.ts';
import { ifDefined } from '../../../../domain/if-defined.ts';
import { memoize } from '../../../../lib/memoize.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import { json, type Values } from '../../../connections/node/script-values.ts';
import { podDigest } from './pod-digest.ts';

/** Only their operators write these manifests. The machine-config operator rewrites its own on every update. */
const controlPlanePods = new Set([
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'openshift-kube-scheduler',
]);

type Pod = Pick<StaticPodManifest, 'namespace' | 'podName' | 'etcdQuotaBytes'>;

const sandboxSchema = z.object({
  namespace: z.string(),
  name: z.string(),
  state: z.string().nullish(),
  createdAt: z.union([z.string().regex(/^\d+$/), z.number()]).nullish(),
  hash: z.string().nullish(),
});

type Sandbox = z.output<typeof sandboxSchema>;

/**
 * Parses the node's static pod manifests, each with the hash of its running sandbox, and static pods that run without a
 * manifest. Running pods are unknown while the container runtime is unresponsive, or jq or crictl is missing. Throws if
 * the query failed for another reason.
 */
export function parseManifests(
  values: Values,
): Pick<KubeletEvidence, 'manifests' | 'orphanPods' | 'runtime'> {
  const runtime = runtimeStateOf(values);
  const sandboxes = runtime === 'answers' ? parseSandboxes(values['pods'], values['podsFailed']) : [];
  const ready = sandboxes.filter(({ state }) => state === 'SANDBOX_READY');
  const runs = (sandbox: Sandbox, { namespace, podName }: Pod) =>
    sandbox.namespace === namespace && sandbox.name === `${podName}-${values['nodeName'] ?? ''}`;
  const manifests: StaticPodManifest[] = [];
  for (let number = 0; values[`manifest.${number}.file`] !== undefined; number += 1) {
    const field = (name: string) => values[`manifest.${number}.${name}`] ?? '';
    const pod = podIn(field('body'));
    const [running] = ready.filter((sandbox) => runs(sandbox, pod)).sort(newestFirst);
    manifests.push({
      file: redact(field('file'), 200),
      sha256: verbatim(field('sha256'), 64),
      ...pod,
      ...(typeof running?.hash === 'string' && { runningHash: verbatim(running.hash, 100) }),
      ...(running && isNewer(pod.podName, field('changed'), running) ? { writtenSince: true } : {}),
    });
  }
  const orphanPods = ready
    .filter((sandbox) => !manifests.some((manifest) => runs(sandbox, manifest)))
    .map(({ namespace, name }) => ({ namespace: verbatim(namespace), name: verbatim(name) }));
  return { manifests, orphanPods, runtime };
}

/** The `podDigest` of each control plane manifest, by file name. */
export function parsePodDigests(values: Values): Record<string, string> {
  const digests: Record<string, string> = {};
  for (let number = 0; values[`manifest.${number}.file`] !== undefined; number += 1) {
    const body = values[`manifest.${number}.body`] ?? '';
    if (controlPlanePods.has(podIn(body).podName))
      digests[values[`manifest.${number}.file`]!] = podDigest(parse(body, { maxAliasCount: 20 }) as object);
  }
  return digests;
}

/** 124 is the exit code of `timeout`. Other errors may come from crictl itself and say nothing about the runtime. */
function runtimeStateOf({
  pods,
  podsFailed = '',
  missingPrograms,
}: Values): NonNullable<KubeletEvidence['runtime']> {
  if (pods !== undefined) return 'answers';
  if (
    /^exit code 124:|deadline ?exceeded|connection refused|connect: no such file|unknown service runtime\.v1\./i.test(
      podsFailed,
    )
  )
    return 'silent';
  return missingPrograms === undefined ? 'answers' : 'unknown';
}

/**
 * Whether a control plane manifest was written after its sandbox was created. `changed` is in seconds, `createdAt` in
 * nanoseconds. A static pod normally starts in the same second that its manifest is written.
 */
function isNewer(podName: string, changed: string, { createdAt }: Sandbox): boolean {
  if (!/^\d{1,12}$/.test(changed)) throw new Error('manifest: the modification time is missing');
  return controlPlanePods.has(podName) && Number(changed) > Math.floor(Number(createdAt ?? 0) / 1e9);
}

/**
 * Every health check sees the same manifests again. The result is cloned, because V8 would otherwise keep the script's
 * entire output in memory for its substrings.
 */
const podIn = memoize((text) => structuredClone(parsePod(text)), 20_000);

/** The kubelet reads YAML and JSON, which is YAML, too. A file that is not a pod gets a name that no pod can have. */
function parsePod(text: string): Pod {
  try {
    const { metadata, spec } = parse(text, { maxAliasCount: 20 }) as {
      metadata?: { name?: unknown; namespace?: unknown };
      spec?: unknown;
    };
    const name = metadata?.name;
    if (typeof name === 'string') {
      const etcdQuotaBytes = name === 'etcd' ? etcdQuotaIn(spec) : undefined;
      return {
        namespace: typeof metadata?.namespace === 'string' ? verbatim(metadata.namespace) : 'default',
        podName: verbatim(name),
        ...ifDefined({ etcdQuotaBytes }),
      };
    }
  } catch {
    // Not YAML.
  }
  return { namespace: '?', podName: '?' };
}

/** Throws for invalid output, because treating it as "no sandboxes" would make every static pod appear dead. */
function parseSandboxes(text: string | undefined, failed = 'no reason'): Sandbox[] {
  if (text === undefined) throw new Error(`pods: crictl failed: ${redact(failed, 200)}`);
  return json(text, 'pods', z.array(sandboxSchema));
}

function newestFirst(left: Sandbox, right: Sandbox): number {
  return Number(right.createdAt ?? 0) - Number(left.createdAt ?? 0);
}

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
function etcdQuotaIn(spec: unknown): number | undefined {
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
