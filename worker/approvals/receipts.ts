import { hash } from 'node:crypto';
import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { fieldsOf, jsonFields } from '../../domain/approvals/input.ts';
import type { VerifiedSigner } from '../../domain/approvals/signed-fields.ts';
import type { Plan } from '../../domain/run/plan.ts';
import { messageOf } from '../../domain/text.ts';
import { replaceFile } from '../../lib/atomic-file.ts';
import { makeDirectory } from '../../lib/files.ts';

/** The worker's own record of an approval that it has verified. */
export interface Receipt {
  /** Made from the nonce of the approval request. */
  id: string;
  plan: Plan;
  /** The only Temporal run that may execute the plan. Absent once it has ended, when only its watchdog may act. */
  run?: string;
  signers: VerifiedSigner[];
  /** ISO 8601, by this worker's clock. */
  verifiedAt: string;
}

export interface Receipts {
  /** When this record began, in milliseconds since the epoch. It is unknown whether an older approval was used. */
  since: number;
  /** The receipts that are not spent. */
  list(): Promise<Receipt[]>;
  /** Whether the approval has a receipt, even one that is spent or damaged. */
  has(id: string): Promise<boolean>;
  save(receipt: Receipt): Promise<void>;
  spend(receipt: Receipt): Promise<void>;
}

/**
 * Keeps one file for each approval, in `open/` and later in `spent/`. Workers may share the directory. A full disk must
 * not block a recovery, so what cannot be written stays in memory, and `warn` is told.
 */
export async function openReceipts(directory: string, warn: (sentence: string) => void): Promise<Receipts> {
  const unsaved = new Map<string, Receipt | 'spent'>();
  const pathOf = (folder: Folder, id: string) => join(directory, folder, `${hash('sha256', id)}.json`);
  const report = (error: unknown) =>
    warn(
      `Cannot record approvals in ${directory}: ${messageOf(error)}. If this worker restarts, open recoveries will need a new approval. Set XDG_STATE_HOME to a writable, persistent directory.`,
    );

  async function write(folder: Folder, receipt: Receipt): Promise<void> {
    const { id } = receipt;
    unsaved.set(id, folder === 'open' ? receipt : 'spent');
    try {
      await makeDirectory(join(directory, folder));
      await replaceFile(pathOf(folder, id), `${JSON.stringify(receipt)}\n`, { mode: 0o600 });
      if (folder === 'spent') await rm(pathOf('open', id), { force: true });
      unsaved.delete(id);
    } catch (error) {
      report(error);
    }
  }

  return {
    since: await readOrCreateStart(directory).catch((error: unknown) => {
      report(error);
      return Date.now();
    }),
    async list() {
      const inMemory = new Map(unsaved);
      const saved = (await readFolder(join(directory, 'open'))).filter(({ id }) => !inMemory.has(id));
      return [...saved, ...[...inMemory.values()].filter((receipt) => receipt !== 'spent')];
    },
    has: async (id) =>
      unsaved.has(id) || (await isPresent(pathOf('open', id))) || (await isPresent(pathOf('spent', id))),
    save: (receipt) => write('open', receipt),
    spend: (receipt) => write('spent', receipt),
  };
}

type Folder = 'open' | 'spent';

async function readOrCreateStart(directory: string): Promise<number> {
  const file = join(directory, 'since');
  const recorded = Date.parse((await readFile(file, 'utf8').catch(() => '')).trim());
  if (!Number.isNaN(recorded)) return recorded;
  // Statements that are signed manually have whole seconds.
  const now = new Date(Math.floor(Date.now() / 1000) * 1000);
  await makeDirectory(directory);
  await replaceFile(file, `${now.toISOString()}\n`, { mode: 0o600 });
  return now.getTime();
}

/** Leaves out what cannot be read, which then permits nothing. */
async function readFolder(folder: string): Promise<Receipt[]> {
  const names = (await readdir(folder).catch(() => [])).filter((name) => name.endsWith('.json'));
  const texts = await Promise.all(names.map((name) => readFile(join(folder, name), 'utf8').catch(() => '')));
  // Only a worker writes these files, and it replaces them atomically, so one that has a plan is a whole receipt.
  return texts.map(jsonFields).filter((fields) => fieldsOf(fields?.['plan'])) as unknown as Receipt[];
}

/** Throws if that is unknown, because an unreadable receipt may be a spent one. */
function isPresent(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    (error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return false;
      throw error;
    },
  );
}
