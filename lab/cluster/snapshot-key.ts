import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import type { LabSettings } from '../settings.ts';

/**
 * The private key for the lab's encrypted snapshot copies. It is stored next to them, which is unsafe in production,
 * and is deleted with the lab.
 */
function snapshotKeyPath(settings: LabSettings): string {
  return join(settings.dir, 'snapshots.identity');
}

/** The `snapshots` section of the lab's inventory. Generates the key pair on first use. */
export async function snapshotSettings(
  settings: LabSettings,
): Promise<{ directory: string; recipient: string; keep: number }> {
  const file = snapshotKeyPath(settings);
  if (!existsSync(file)) writeFileSync(file, `${await generateX25519Identity()}\n`, { mode: 0o600 });
  const recipient = await identityToRecipient(readFileSync(file, 'utf8').trim());
  return { directory: join(settings.dir, 'snapshots'), recipient, keep: 5 };
}
