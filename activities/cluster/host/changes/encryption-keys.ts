import { parse } from 'yaml';
import { z } from 'zod';

const key = z.object({ name: z.string(), secret: z.string() });
const provider = z.record(
  z.enum(['identity', 'aescbc', 'aesgcm', 'secretbox', 'kms']),
  z.object({ name: z.string().optional(), keys: z.array(key).optional() }).optional(),
);
const schema = z.object({
  resources: z.array(z.object({ resources: z.array(z.string()), providers: z.array(provider) })),
});

/** Whether `restored` can read everything that `current` may have written. Both are `NodeFile.masked`. */
export function keepsEveryKey(current: string | undefined, restored: string | undefined): boolean {
  if (current === undefined || restored === undefined) return false;
  const [used, kept] = [keysIn(current), keysIn(restored)];
  if (!kept) return false;
  // A broken file may have worked before its last edit, so any new word could be a key or a resource.
  return used ? used.isSubsetOf(kept) : wordsIn(current).isSubsetOf(wordsIn(restored));
}

function wordsIn(masked: string): Set<string> {
  return new Set(masked.match(/\w+/g));
}

/** Each resource with each of its keys. Undefined if the file is not understood. */
function keysIn(masked: string): Set<string> | undefined {
  try {
    const groups = schema.parse(parse(masked, { logLevel: 'error' })).resources;
    return new Set(
      groups.flatMap(({ resources, providers }) =>
        providers.flatMap(keysOf).flatMap((one) => resources.map((resource) => `${resource} ${one}`)),
      ),
    );
  } catch {
    return undefined;
  }
}

function keysOf(written: z.infer<typeof provider>): string[] {
  return Object.entries(written).flatMap(([type, settings]) => {
    if (!settings) return [];
    // The API server rejects a key of the wrong length, so it was never used.
    const usable = settings.keys?.filter(({ secret }) => !/^word\d+$/.test(secret));
    return usable?.map(({ name, secret }) => `${type} ${name} ${secret}`) ?? `${type} ${settings.name}`;
  });
}
