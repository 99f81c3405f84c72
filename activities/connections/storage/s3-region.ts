import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Bucket } from './object-store.ts';

/** In the order of the AWS CLI. The user's profile does not apply to a bucket with its own credentials file. */
export function regionOf(
  { region, credentials }: Pick<Bucket, 'region' | 'credentials'>,
  env: NodeJS.ProcessEnv,
): string {
  const named = region || env['AWS_REGION'] || env['AWS_DEFAULT_REGION'];
  return named || (credentials === undefined && profileRegion(env)) || 'us-east-1';
}

function profileRegion(env: NodeJS.ProcessEnv): string | undefined {
  const profile = env['AWS_PROFILE'] || 'default';
  try {
    const text = readFileSync(env['AWS_CONFIG_FILE'] || join(homedir(), '.aws', 'config'), 'utf8');
    const section = text.split(/^\[(?:profile +)?/m).find((one) => one.startsWith(`${profile}]`));
    return /^region *= *([\w-]+)/m.exec(section ?? '')?.[1];
  } catch {
    // The server redirects or rejects a request for the wrong region.
    return undefined;
  }
}
