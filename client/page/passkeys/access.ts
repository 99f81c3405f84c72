import { createHash } from 'node:crypto';
import pLimit from 'p-limit';
import type { Passkey } from '../../../lib/ssh-signature.ts';
import type { Inventory } from '../../../worker/config/inventory.ts';
import { isAccepted, type PasskeyList, readPasskeys } from '../../../worker/storage/passkeys.ts';
import { Refusal } from '../refusal.ts';
import { expiring } from './expiring.ts';
import type { Session } from './sessions.ts';

/** Which passkey may see and act on which cluster. The files are read for each request, so a revocation is immediate. */
export interface Access {
  /** Every listed passkey, including those that are revoked or have expired. */
  passkeys(): Promise<Passkey[]>;
  /** The user's name for each cluster that accepts the session's passkey. With `cluster`, checks only that one. */
  namesOf(session: Session, cluster?: string): Promise<Map<string, string>>;
}

export interface AccessOptions {
  inventory: Pick<Inventory, 'clusters' | 'approvalPage'>;
  relyingParty: string;
  now: () => number;
  warn: (sentence: string) => void;
}

type Files = Parameters<typeof readPasskeys>[0];

/** While a key's line and the revocation list stay the same, only `valid-before` and `valid-after` change the answer. */
const VERDICT_MS = 60_000;
const CONCURRENCY = 8;

export function createAccess({ inventory, relyingParty, now, warn }: AccessOptions): Access {
  const groups = groupByFiles(inventory);
  const verdicts = expiring<Promise<boolean>>(VERDICT_MS, now);
  const warned = expiring<true>(10 * VERDICT_MS, now);
  const limit = pLimit(CONCURRENCY);

  async function read(files: Files): Promise<PasskeyList> {
    const list = await readPasskeys(files, relyingParty);
    if (!('unusable' in list)) return list;
    if (!warned.get(list.unusable)) {
      warned.set(list.unusable, true);
      warn(`Nobody can sign in with this file: ${list.unusable}.`);
    }
    return { passkeys: [] };
  }

  async function nameIn(files: Files, { passkey, proof }: Session): Promise<string | undefined> {
    const { passkeys, revoked } = await read(files);
    for (const listed of passkeys.filter((each) => each.passkey.point.equals(passkey.point))) {
      const key = createHash('sha256')
        .update(`${proof.signature}${listed.line}\n`)
        .update(revoked ?? '')
        .digest('hex');
      if (!verdicts.get(key)) verdicts.set(key, isAccepted(listed, revoked, proof));
      const verdict = verdicts.get(key)?.catch((error: Error) => {
        verdicts.delete(key);
        warn(`Cannot check a passkey with ssh-keygen: ${error.message}`);
        throw new Refusal(503, 'The server cannot run ssh-keygen to check your passkey. Its log says why.');
      });
      if (await verdict) return listed.name;
    }
    return undefined;
  }

  return {
    async passkeys() {
      const lists = await limit.map(groups, ({ files }) => read(files));
      const all = lists.flatMap(({ passkeys }) => passkeys.map(({ passkey }) => passkey));
      return [...new Map(all.map((passkey) => [passkey.point.toString('hex'), passkey])).values()];
    },
    async namesOf(session, cluster) {
      const asked = groups.filter(({ clusters }) => cluster === undefined || clusters.includes(cluster));
      const found = await limit.map(asked, async ({ files, clusters }) => {
        const name = await nameIn(files, session);
        return name === undefined ? [] : clusters.map((each) => [each, name] as const);
      });
      return new Map(found.flat());
    },
  };
}

/** A fleet usually shares a few files. */
function groupByFiles({ clusters, approvalPage }: AccessOptions['inventory']) {
  const groups = new Map<string, { files: Files; clusters: string[] }>();
  for (const { name, approvers: files = approvalPage?.users } of Object.values(clusters)) {
    if (!files) continue;
    const key = JSON.stringify([files.allowedSigners, files.revoked]);
    const group = groups.get(key) ?? { files, clusters: [] };
    group.clusters.push(name);
    groups.set(key, group);
  }
  return [...groups.values()];
}
