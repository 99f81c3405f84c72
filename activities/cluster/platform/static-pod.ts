import { posix } from 'node:path';
import { type Document, isScalar, isSeq, parseAllDocuments } from 'yaml';
import { z } from 'zod';
import type { PodSettings } from '../../../domain/cluster/host/configuration.ts';

/** What node scripts need to know about a control plane component on kubeadm. */
export interface StaticPod {
  image: string;
  flags: Map<string, string>;
  /** The host path of each mount path. */
  mounts: Map<string, string>;
  /** etcd's manifest for joining an existing cluster. Absent if it has no `--initial-cluster` flag to edit. */
  joinTemplate?: string;
}

/** `join-etcd.sh` replaces this. The comma makes YAML quote it wherever a member list needs quotes. */
const membersPlaceholder = '@CPR,MEMBERS@';

const text = z.string().refine((value) => !value.includes('\0'));
const listOf = <Item extends z.ZodType>(item: Item) =>
  z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);
const containerSchema = z.object({
  name: text.optional(),
  image: text.default(''),
  command: listOf(text),
  args: listOf(text),
  env: listOf(z.object({ name: text, value: text.nullish(), valueFrom: z.unknown().optional() })),
  volumeMounts: listOf(
    z.object({ name: text, mountPath: text, subPath: text.default(''), subPathExpr: z.never().optional() }),
  ),
});
const podSchema = z.object({
  spec: z.object({
    containers: z.array(containerSchema),
    volumes: listOf(z.object({ name: text, hostPath: z.object({ path: text }).optional() })),
  }),
});

type Container = z.infer<typeof containerSchema>;
type Spec = z.infer<typeof podSchema>['spec'];

/** Parses YAML or JSON. Throws if the settings are not certain, with a message that follows the file's name. */
export function parseStaticPod(component: string, manifest: string): StaticPod {
  const { document, spec } = parsePod(manifest);
  const container = findContainer(component, spec);
  const pod = {
    image: container.image,
    flags: flagsOf(component, container),
    mounts: mountsOf(container, spec),
  };
  if (component !== 'etcd') return pod;
  requireDataOnHost(pod);
  if (!editToJoin(document, spec.containers.indexOf(container))) return pod;
  // The kubelet reads a file that starts with a brace as strict JSON.
  const joinTemplate = manifest.trimStart().startsWith('{')
    ? `${JSON.stringify(document, null, 2)}\n`
    : document.toString({ indentSeq: false, lineWidth: 0 });
  return { ...pod, joinTemplate };
}

/** Throws like `parseStaticPod` if the file is not a pod. */
export function parsePodName(manifest: string): string {
  const name = parseDocument(manifest).getIn(['metadata', 'name']);
  if (typeof name !== 'string') throw new Error('has no metadata.name');
  return name;
}

const probeSchema = z.object({ httpGet: z.object({ port: z.number().or(text) }).optional() }).optional();
const limitsAndProbesSchema = z.object({
  ports: listOf(z.object({ name: text.optional(), containerPort: z.number() })),
  resources: z
    .object({
      limits: z
        .object({
          memory: z.coerce
            .string()
            .regex(/^[\w.]+$/)
            .optional(),
        })
        .nullish(),
    })
    .nullish(),
  startupProbe: probeSchema,
  livenessProbe: probeSchema,
  readinessProbe: probeSchema,
});

/** What can make the kubelet or the kernel stop a working container. Throws if it is not understood. */
export function parseLimitsAndProbes(
  component: string,
  manifest: string,
): Pick<PodSettings, 'probes' | 'memoryLimit'> {
  const { document, spec } = parsePod(manifest);
  const index = spec.containers.indexOf(findContainer(component, spec));
  const pod = z
    .object({ spec: z.object({ containers: z.array(limitsAndProbesSchema) }) })
    .parse(document.toJS());
  const { ports, resources, ...probes } = pod.spec.containers[index]!;
  const memoryLimit = resources?.limits?.memory;
  return {
    probes: Object.entries(probes).flatMap(([probe, settings]) => {
      const written = settings?.httpGet?.port;
      const port =
        typeof written === 'string' ? ports.find(({ name }) => name === written)?.containerPort : written;
      return port === undefined ? [] : { probe, port };
    }),
    ...(memoryLimit && { memoryLimit }),
  };
}

/** Like the kubelet, reads only the first document, as YAML 1.1. Errors never quote the file, which may hold secrets. */
function parseDocument(manifest: string): Document {
  const [document] = parseAllDocuments(manifest, { version: '1.1' });
  if (!document) throw new Error('is empty');
  const [error] = document.errors;
  if (error) throw new Error(`is not valid YAML or JSON (line ${error.linePos?.[0].line ?? 1})`);
  return document;
}

function parsePod(manifest: string): { document: Document; spec: Spec } {
  const document = parseDocument(manifest);
  const pod = podSchema.safeParse(document.toJS());
  if (pod.success) return { document, spec: pod.data.spec };
  throw new Error(`has an invalid or unsupported ${pod.error.issues[0]?.path.join('.') || 'pod'}`);
}

function findContainer(component: string, { containers }: Spec): Container {
  const runsComponent = ({ command: [program = ''] }: Container) => posix.basename(program) === component;
  const container =
    containers.find(({ name }) => name === component) ??
    containers.find((one) => containers.length === 1 || runsComponent(one));
  if (!container) throw new Error(`has no container named ${component}`);
  return container;
}

function flagsOf(component: string, container: Container): Map<string, string> {
  const words = [...container.command, ...container.args];
  const [program = component] = words;
  if (!program.startsWith('-') && posix.basename(program) !== component)
    throw new Error(`starts ${component} through another program, so its flags are unknown`);
  const flags = new Map(component === 'etcd' ? flagsInEnvironment(container) : []);
  for (const [name, value] of flagsIn(words.map((word) => expand(word, container)))) flags.set(name, value);
  for (const [name, value] of flags)
    // An unresolved variable is tolerated in an address, because there it only makes a probe fail.
    if (value.includes('$(') && !name.endsWith('address'))
      throw new Error(`sets --${name} from a variable whose value is unknown`);
  return flags;
}

/** `--name=value`, `--name value`, or `--name` for true. */
function flagsIn(words: string[]): [name: string, value: string][] {
  return words.flatMap((word, at) => {
    const [, name, value] = /^--?(\w[\w.-]*)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === undefined) return [];
    const next = words[at + 1];
    return [
      [name.replaceAll('_', '-'), value ?? (next === undefined || /^--?[a-z]/.test(next) ? 'true' : next)],
    ];
  });
}

/** etcd reads `--data-dir` from `ETCD_DATA_DIR`, and so on. */
function flagsInEnvironment(container: Container): [name: string, value: string][] {
  return container.env
    .filter(({ name, value, valueFrom }) => /^ETCD_\w+$/.test(name) && (value || valueFrom))
    .map(({ name, value }) => [
      name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'),
      expand(value ?? `$(${name})`, container),
    ]);
}

function expand(word: string, { env }: Container): string {
  return word.replaceAll(
    /\$\((\w+)\)/g,
    (reference, variable) => env.findLast(({ name }) => name === variable)?.value ?? reference,
  );
}

function mountsOf({ volumeMounts }: Container, { volumes }: Spec): Map<string, string> {
  const mounts = new Map<string, string>();
  for (const { name, mountPath, subPath } of volumeMounts) {
    const hostPath = volumes.find((volume) => volume.name === name)?.hostPath?.path;
    if (hostPath) mounts.set(posix.resolve('/', mountPath), posix.resolve('/', hostPath, subPath));
  }
  return mounts;
}

/** Also normalizes both directories, because scripts compare paths as text. */
function requireDataOnHost({ flags, mounts }: StaticPod): void {
  if (flags.get('config-file'))
    throw new Error('configures etcd with --config-file, which cpr does not read');
  for (const name of flags.get('wal-dir') ? ['data-dir', 'wal-dir'] : ['data-dir']) {
    const value = flags.get(name) ?? '';
    const directory = posix.resolve('/', value);
    if (
      !value.startsWith('/') ||
      ![...mounts.keys()].some((mount) => `${directory}/`.startsWith(`${mount}/`))
    )
      throw new Error(`has no --${name} on a hostPath volume`);
    flags.set(name, directory);
  }
}

/** Replaces `--initial-cluster` and `--initial-cluster-state`, and keeps everything else, including comments. */
function editToJoin(document: Document, container: number): boolean {
  // etcd refuses a setting that is both a flag and a variable.
  if (JSON.stringify(document).includes('"ETCD_INITIAL_CLUSTER_STATE"')) return false;
  const joining = [`--initial-cluster=${membersPlaceholder}`, '--initial-cluster-state=existing'];
  let edited = false;
  for (const field of ['command', 'args']) {
    const list = document.getIn(['spec', 'containers', container, field]);
    if (!list) continue;
    if (!isSeq(list) || !list.items.every((item) => isScalar(item))) return false;
    const words = list.toJSON() as string[];
    list.items = list.items.flatMap((item, at) => {
      const word = words[at] ?? '';
      const isValue = /^--?initial-cluster(-state)?$/.test(words[at - 1] ?? '');
      if (isValue || /^--?initial-cluster-state(=|$)/.test(word)) return [];
      if (!/^--?initial-cluster(=|$)/.test(word)) return [item];
      edited = true;
      return joining.map((flag) => document.createNode(flag));
    });
  }
  return edited;
}
