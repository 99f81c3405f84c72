import { hostname, userInfo } from 'node:os';
import type { Context } from './context.ts';

/** The unverified name recorded for a request or an approval: `--by`, or `jane@bastion`. */
export function claimedName({ io }: Pick<Context, 'io'>, by?: string): string {
  return by ?? hostUser(io.env);
}

export function hostUser(env: NodeJS.ProcessEnv): string {
  return env['CPR_USER'] || `${env['SUDO_USER'] || env['USER'] || osUser()}@${hostname()}`;
}

function osUser(): string {
  try {
    return userInfo().username;
  } catch {
    // The UID is not in passwd, as in many containers.
    return `uid-${process.getuid?.() ?? 'unknown'}`;
  }
}
