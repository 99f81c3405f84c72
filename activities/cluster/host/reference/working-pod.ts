import { isPair, parseDocument, stringify, visit } from 'yaml';
import { z } from 'zod';
import type { Difference } from '../../../../domain/cluster/host/differences.ts';
import { type Edit, keyOf } from './edits.ts';
import { purposeOf } from './protected-settings.ts';
import type { WorkingPod } from './stored-objects.ts';

/** Recovers manual edits of a manifest, which kubeadm has no record of, from the last pod that worked. */

type Container = Pick<WorkingPod, 'image' | 'command'> & Partial<Pick<WorkingPod, 'env' | 'volumeMounts'>>;

interface Manifest {
  spec: { containers: [Container]; volumes: WorkingPod['volumes'] };
}

const named = z.array(z.object({ name: z.string() }));
const containerSchema = z.object({
  image: z.string(),
  command: z.array(z.string()),
  env: named.optional(),
  volumeMounts: named.optional(),
});
const manifestSchema = z.object({
  spec: z.object({ containers: z.tuple([containerSchema], z.unknown()), volumes: named }),
});

function parseGenerated(text: string): Manifest {
  const document = parseDocument(text, { version: '1.1' });
  const manifest: unknown = document.errors.length === 0 && document.toJS();
  if (!manifestSchema.safeParse(manifest).success)
    throw new Error('a manifest that kubeadm generated is truncated or invalid');
  return manifest as Manifest;
}

/**
 * Adds the settings that the last working pod had, and that the current file has lost, to kubeadm's manifest. A
 * regenerated manifest then keeps a manually added flag, and a mistake in such a flag can be corrected.
 */
export function withLostSettings(generated: string, pod: WorkingPod, current: string): string {
  const manifest = parseGenerated(generated);
  const before = JSON.stringify(manifest);
  const { spec } = manifest;
  const [container] = spec.containers;
  // Each line is also read by itself, because the parser skips parts of a damaged file.
  const present = new Set([current, ...current.split('\n')].flatMap(entriesIn).map(({ value }) => value));
  const isLost = (...values: string[]) => values.every((value) => !present.has(value));
  if (isLost(pod.image)) container.image = pod.image;
  container.command = isLost(...pod.command) ? pod.command : withLostFlags(container.command, pod, isLost);
  // In a file that cannot be parsed, the mistake may be inside a volume that is still there.
  const isDamaged = parseDocument(current, { uniqueKeys: false }).errors.length > 0;
  const volumes = pod.volumes.filter(({ hostPath }) => isDamaged || isLost(hostPath.path));
  spec.volumes = merged(spec.volumes, volumes);
  const mounts = pod.volumeMounts.filter(({ name }) => volumes.some((volume) => volume.name === name));
  container.volumeMounts = merged(container.volumeMounts, mounts);
  const env = pod.env.filter(({ value }) => value !== undefined);
  if (env.some(({ name, value }) => isDamaged || isLost(name) || isLost(value!)))
    container.env = merged(container.env, env);
  return JSON.stringify(manifest) === before ? generated : inKubeadmFormat(manifest);
}

/**
 * Adapts a pod from before an upgrade to the new manifest. An upgrade drops manual edits, but the old pod also has
 * flags that the new version has removed. Only the flags that protect the cluster are therefore kept, with their
 * volumes.
 */
export function asUpgraded(pod: WorkingPod, generated: string): WorkingPod {
  const [{ image, command }] = parseGenerated(generated).spec.containers;
  const known = new Set(command.map(keyOf));
  const added = pod.command.filter((word) => !known.has(keyOf(word)) && purposeOf(keyOf(word)));
  const volumeMounts = pod.volumeMounts.filter(({ mountPath }) =>
    added.some((word) => `${word}/`.includes(`=${mountPath}/`)),
  );
  const volumes = pod.volumes.filter(({ name }) => volumeMounts.some((mount) => mount.name === name));
  return { ...pod, image, command: [...command, ...added], env: [], volumeMounts, volumes };
}

export function inKubeadmFormat(document: unknown): string {
  return stringify(document, { version: '1.1', sortMapEntries: true, indentSeq: false, lineWidth: 0 });
}

function withLostFlags(generated: string[], pod: WorkingPod, isLost: (word: string) => boolean): string[] {
  const lost = pod.command.filter(
    (word) => word.startsWith('--') && isLost(word) && !generated.includes(word),
  );
  const replaced = generated.map(
    (word) => (!pod.command.includes(word) && lost.find((one) => keyOf(one) === keyOf(word))) || word,
  );
  return [...replaced, ...lost.filter((word) => !replaced.includes(word))];
}

function merged<Item extends { name: string }>(generated: Item[] = [], lost: Item[]): Item[] {
  return [...new Map([...generated, ...lost].map((item) => [item.name, item])).values()];
}

/** Every value in a piece of YAML or JSON, with its key. An item of a list has no key. */
function entriesIn(text: string): { key: string | undefined; value: string }[] {
  const entries: ReturnType<typeof entriesIn> = [];
  visit(parseDocument(text.trim(), { schema: 'failsafe' }), {
    Scalar(position, { value }, path) {
      if (position === 'key') return;
      const parent = path.at(-1);
      entries.push({ key: isPair(parent) ? String(parent.key) : undefined, value: String(value) });
    },
  });
  return entries;
}

/** The settings and keys whose values `stored-objects.sh` reads. It also reads the flags. */
const readSetting = /^-|\.(volumes|volumeMounts|env|image|resources)(\.|$)/;
const readKeys = new Set(['name', 'path', 'mountPath', 'type', 'image', 'value', 'cpu', 'memory']);

function readValuesIn(line: string): string[] {
  return entriesIn(line)
    .filter(({ key, value }) => (key === undefined ? value.startsWith('-') : readKeys.has(key)))
    .map(({ value }) => value);
}

/** Whether the pod worked with this edit. Undefined if the edit concerns something that was not read. */
export function historyOf(
  { found, expected }: Edit,
  setting: string,
  { values }: WorkingPod,
): Difference['history'] {
  if (!readSetting.test(setting)) return undefined;
  const [own = [], wanted = []] = [found, expected].map((lines) => lines.flatMap(readValuesIn));
  if (own.some((value) => !values.has(value))) return 'new';
  if (wanted.length > 0) return wanted.every((value) => values.has(value)) ? 'new' : 'deliberate';
  return own.length > 0 ? 'deliberate' : undefined;
}
