import { createHash } from 'node:crypto';
import pLimit from 'p-limit';
import { OLDEST_OPENSSH } from '../../../domain/approvals/signed-fields.ts';
import { type Passkey, publicKeyText } from '../../../lib/ssh-signature.ts';
import type { Inventory } from '../../../worker/config/inventory.ts';
import { isAccepted, type PasskeyList, readPasskeys } from '../../../worker/storage/passkeys.ts';
import { Refusal } from '../refusal.ts';
import { expiring } from './expiring.ts';
import type { Session } from './sessions.ts';

export interface User {
  name: string;
  /** False for read-only access. */
  mayDecide: boolean;
}

/** Which passkey may see and act on which cluster. The files are read for each request, so a revocation is immediate. */
export interface Access {
  /** Every listed passkey, including those that are revoked or have expired. */
  passkeys(): Promise<Passkey[]>;
  /** The user for each cluster that accepts the session's passkey. With `cluster`, checks only that one. */
  usersOf(session: Session, cluster?: string): Promise<Map<string, User>>;
  /** Throws unless ssh-keygen would accept the proof if its passkey were listed. */
  requireVerifiable(signed: Pick<Session, 'passkey' | 'proof'>): Promise<void>;
}

export interface AccessOptions {
  inventory: Pick<Inventory, 'clusters' | 'approvalPage'>;
  relyingParty: string;
  now: () => number;
  warn: (sentence: string) => void;
}

type Files = Parameters<typeof readPasskeys>[0];

/**
 * How long a result from ssh-keygen is cached. While a key's line and the revocation list stay the same, only
 * `valid-before` and `valid-after` can change the result.
 */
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

  function cannotCheck(error: Error): never {
    warn(`Cannot check a passkey with ssh-keygen: ${error.message}`);
    throw new Refusal(503, 'The server cannot run ssh-keygen to check your passkey. Its log says why.');
  }

  async function userIn(files: Files, { passkey, proof }: Session): Promise<User | undefined> {
    const { passkeys, revoked } = await read(files);
    const lines = passkeys.filter((each) => each.passkey.point.equals(passkey.point));
    // As on the worker, one line that allows decisions is enough.
    for (const listed of lines.toSorted((one, other) => Number(other.mayDecide) - Number(one.mayDecide))) {
      const key = createHash('sha256')
        .update(`${proof.signature}${listed.line}\n`)
        .update(revoked ?? '')
        .digest('hex');
      if (!verdicts.get(key)) verdicts.set(key, isAccepted(listed, revoked, proof));
      const verdict = verdicts.get(key)?.catch((error: Error) => {
        verdicts.delete(key);
        return cannotCheck(error);
      });
      if (await verdict) return { name: listed.name, mayDecide: listed.mayDecide };
    }
    return undefined;
  }

  return {
    async passkeys() {
      const lists = await limit.map(groups, ({ files }) => read(files));
      const all = lists.flatMap(({ passkeys }) => passkeys.map(({ passkey }) => passkey));
      return [...new Map(all.map((passkey) => [passkey.point.toString('hex'), passkey])).values()];
    },
    async requireVerifiable({ passkey, proof }) {
      const listed = { name: 'test', line: `test ${publicKeyText(passkey)}` };
      if (await isAccepted(listed, undefined, proof).catch(cannotCheck)) return;
      throw new Refusal(
        400,
        `This browser or passkey manager is not compatible with the server's OpenSSH. Use another. If none works, ask an administrator to install OpenSSH ${OLDEST_OPENSSH} or newer.`,
      );
    },
    async usersOf(session, cluster) {
      const asked = groups.filter(({ clusters }) => cluster === undefined || clusters.includes(cluster));
      const found = await limit.map(asked, async ({ files, clusters }) => {
        const user = await userIn(files, session);
        return user === undefined ? [] : clusters.map((each) => [each, user] as const);
      });
      return new Map(found.flat());
    },
  };
}

/**
 * Groups the clusters by their allowed-signers and revocation files, because a fleet usually shares a few of
 * them.
 */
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
