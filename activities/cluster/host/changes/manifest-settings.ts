import { posix } from 'node:path';
import { parseStaticPod, type StaticPod } from '../../platform/static-pod.ts';

export interface ManifestSettings extends StaticPod {
  /** The manifest is broken, so a setting that was not found is unknown. */
  isPartial?: true;
}

/** A broken manifest still shows what it was meant to run, and it may have run that before it broke. */
export function settingsOf(component: string, manifest: string): ManifestSettings {
  try {
    return parseStaticPod(component, manifest);
  } catch {
    const flags = manifest.matchAll(/--([a-z][\w-]*)(?:=([^\s"']*))?/g);
    return {
      image: /\bimage"?: *["']?([^\s"']+)/.exec(manifest)?.[1] ?? '',
      flags: new Map([...flags].map(([, name = '', value = 'true']) => [name, value])),
      mounts: new Map(),
      isPartial: true,
    };
  }
}

/** Where the path in a flag is on the node. */
export function hostPathOf({ flags, mounts }: StaticPod, flag: string): string | undefined {
  const path = flags.get(flag);
  if (!path) return undefined;
  const mount = [...mounts.keys()].toSorted().findLast((one) => `${path}/`.startsWith(`${one}/`));
  return mount === undefined ? path : posix.join(mounts.get(mount)!, path.slice(mount.length));
}
