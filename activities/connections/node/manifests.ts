import { hash } from 'node:crypto';
import { parseStaticPod } from '../../cluster/platform/static-pod.ts';
import { messageOf } from '../../common/failure.ts';
import { numbered, requireValue, type Values } from './script-values.ts';

/** Shell arrays by name, as `manifest::read` in `shell/lib/platform/manifests.sh` reads them. */
export type ParsedManifests = Record<string, string[]>;

/** Parses the files that a script returned because it had no settings for their hashes. */
export function parseManifests(values: Values): ParsedManifests {
  const parsed: ParsedManifests = {};
  for (const key of numbered(values, 'file')) {
    const [, component, content = ''] = /^([a-z-]+)\.yaml (.*)$/.exec(requireValue(values, key)) ?? [];
    if (component === undefined) continue;
    const bytes = Buffer.from(content, 'base64');
    const name = `CPR_MANIFEST_${component.split('-').at(-1)}_${hash('sha256', bytes)}`;
    parsed[name] = settingsOf(component, bytes.toString('utf8'));
  }
  return parsed;
}

/** Three words for each setting: its kind, name and value. */
function settingsOf(component: string, manifest: string): string[] {
  try {
    const { flags, mounts, ...pod } = parseStaticPod(component, manifest);
    return Object.entries({ pod: Object.entries(pod), flag: [...flags], mount: [...mounts] }).flatMap(
      ([kind, settings]) => settings.flatMap(([name, value]) => [kind, name, value]),
    );
  } catch (error) {
    return ['pod', 'error', messageOf(error)];
  }
}
