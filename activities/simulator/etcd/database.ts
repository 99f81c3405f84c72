import type { KindSize, MemberSpace } from '../../../domain/runbooks/etcd-space/observation.ts';

export const mebibyte = 1024 ** 2;

/** The contents of the etcd database, and its file size on each master. */
export interface SimulatedDatabase {
  quotaBytes: number;
  objects: KindSize[];
  /** Earlier revisions of objects, including deleted objects. */
  historyBytes: number;
  /** By master. Only defragmentation shrinks a file. */
  fileBytes: Record<string, number>;
  freeBytes: Record<string, number>;
}

interface WithDatabase {
  /** Defaults to a healthy database. */
  database?: SimulatedDatabase;
}

const healthy = {
  quotaBytes: 8 * 1024 * mebibyte,
  objects: [{ kind: 'configmaps', count: 900, bytes: 40 * mebibyte }],
  historyBytes: 17 * mebibyte,
  fileBytes: 105 * mebibyte,
  freeBytes: 19_000 * mebibyte,
};

/** Fills the database to its quota on every master and raises NOSPACE. */
export function fillDatabase(
  model: WithDatabase & { masters: object; alarms: unknown },
  contents: Pick<SimulatedDatabase, 'objects' | 'historyBytes'>,
): void {
  const quotaBytes = 64 * mebibyte;
  const everywhere = (bytes: number) =>
    Object.fromEntries(Object.keys(model.masters).map((name) => [name, bytes]));
  model.alarms = 'NOSPACE';
  model.database = {
    quotaBytes,
    ...contents,
    fileBytes: everywhere(quotaBytes),
    freeBytes: everywhere(healthy.freeBytes),
  };
}

/** Usage as one member reports it. Defaults to a healthy database. */
export function spaceOn({ database }: WithDatabase, name: string): MemberSpace {
  const { quotaBytes, objects, historyBytes } = database ?? healthy;
  return {
    fileBytes: database?.fileBytes[name] ?? healthy.fileBytes,
    inUseBytes: objects.reduce((sum, { bytes }) => sum + bytes, historyBytes),
    quotaBytes,
    freeBytes: database?.freeBytes[name] ?? healthy.freeBytes,
    isDefragmenting: false,
  };
}

export function kindsIn({ database }: WithDatabase): KindSize[] {
  return (database ?? healthy).objects;
}
