import { failure } from '../../common/failure.ts';
import type { Kubernetes } from '../api/kubernetes.ts';
import type { ObjectList, ObjectMeta } from './objects.ts';

/** Lists objects, either in full or as table rows. */

const PAGE = 500;

export interface ListQuery {
  labelSelector?: string;
  fieldSelector?: string;
  /**
   * `0` reads from the API server's watch cache, which may be a few seconds stale. If absent, the list comes from etcd.
   * That is required immediately before a change, but to list one node's pods, Kubernetes 1.28 to 1.30 then reads every
   * pod in the cluster from etcd.
   */
  resourceVersion?: '0';
}

/** One page of a list: full objects or table rows. */
interface Page<T> extends ObjectList<T> {
  columnDefinitions?: { name?: string }[];
  rows?: { cells?: unknown[]; object?: { metadata?: ObjectMeta } }[];
}

/** Returns all pages or throws, because objects on a missing page would appear deleted. */
export async function listAll<T>(api: Kubernetes, path: string, query: ListQuery, max: number): Promise<T[]> {
  const pages: T[][] = [];
  for await (const items of pagesOf<T>(api, path, query, max)) pages.push(items);
  return pages.flat();
}

/** Yields one page at a time, for lists too large to hold in memory. */
export async function* pagesOf<T>(
  api: Kubernetes,
  path: string,
  query: ListQuery,
  max: number,
): AsyncGenerator<T[]> {
  for await (const { items = [] } of eachPage<T>(api, path, query, max)) yield items;
}

/** One row of `kubectl get -o wide`, keyed by lowercase column name. Empty cells are undefined. */
export type Row = Readonly<Record<string, string | undefined>>;

export interface TableView<T> {
  /** Required columns, in lowercase. If one is missing, as in some releases, the objects are read in full. */
  columns: readonly string[];
  /** Builds a partial object from its row. */
  objectOf: (row: Row, metadata: ObjectMeta) => T;
  /** Whether a full read would add nothing useful. */
  isRowSufficient: (object: T) => boolean;
  /** Include object metadata, which is often larger than all the other data combined. */
  withMetadata?: true;
}

/** Requests a table, with full objects as the fallback. */
const asTable = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json';
/** Beyond this many, abnormal objects keep only their row data, so that no fault makes an observation huge. */
const MAX_FULL_READS = 10;

/** Lists objects as table rows, then reads the abnormal ones in full. */
export async function listAsTable<T extends { metadata?: ObjectMeta }>(
  api: Kubernetes,
  path: string,
  query: ListQuery,
  view: TableView<T>,
  max: number,
): Promise<T[]> {
  const shown = { ...query, includeObject: view.withMetadata ? 'Metadata' : 'None' };
  const pages: Page<T>[] = [];
  for await (const page of eachPage<T>(api, path, shown, max, asTable)) pages.push(page);
  const objects = pages.map((page) => page.items ?? objectsIn(page, view));
  if (objects.some((of) => of === undefined)) return listAll(api, path, query, max);
  const all = objects.flatMap((of) => of ?? []);
  const hasFullObjects = pages.every(({ items }) => items !== undefined);
  const abnormal = hasFullObjects
    ? []
    : all.filter((object) => !view.isRowSufficient(object)).slice(0, MAX_FULL_READS);
  const full = new Map(
    await Promise.all(abnormal.map(async (one) => [one, await readFull(api, path, query, one)] as const)),
  );
  return all.flatMap((object) => (full.has(object) ? (full.get(object) ?? []) : object));
}

/** Reads one object as a table row, or in full if it is abnormal. */
export async function readAsTable<T>(api: Kubernetes, path: string, view: TableView<T>): Promise<T> {
  const response = await api.get<Page<T>>(path, { includeObject: 'None' }, asTable);
  if (response.columnDefinitions === undefined) return response as T;
  const [object] = objectsIn(response, view) ?? [];
  return object !== undefined && view.isRowSufficient(object) ? object : api.get<T>(path);
}

/** Undefined when the table lacks a column. */
function objectsIn<T>({ columnDefinitions = [], rows = [] }: Page<T>, view: TableView<T>): T[] | undefined {
  const names = columnDefinitions.map(({ name = '' }) => name.toLowerCase());
  if (!view.columns.every((column) => names.includes(column))) return undefined;
  return rows.map(({ cells = [], object }) => {
    const row = names.map((name, index) => [name, textOf(cells[index])]);
    return view.objectOf(Object.fromEntries(row) as Row, object?.metadata ?? {});
  });
}

function textOf(cell: unknown): string | undefined {
  return typeof cell === 'string' || typeof cell === 'number' ? String(cell) : undefined;
}

/** Uses a list call, because some of cpr's roles can list a kind but not get it. Undefined if the object is gone. */
async function readFull<T extends { metadata?: ObjectMeta }>(
  api: Kubernetes,
  path: string,
  query: ListQuery,
  { metadata }: T,
): Promise<T | undefined> {
  const fieldSelector = `metadata.name=${metadata?.name ?? ''}`;
  const [found] = await listAll<T>(api, path, { ...query, fieldSelector }, 1);
  return found;
}

async function* eachPage<T>(
  api: Kubernetes,
  path: string,
  query: object,
  max: number,
  accept?: string,
): AsyncGenerator<Page<T>> {
  let count = 0;
  let next = '';
  do {
    const more = next === '' ? {} : { continue: next };
    const page: Page<T> = await api.get(path, { ...query, limit: String(PAGE), ...more }, accept);
    count += (page.items ?? page.rows ?? []).length;
    if (count > max) throw failure('ApiUnreachable', `GET ${path}: more than ${max} objects`);
    yield page;
    next = page.metadata?.continue ?? '';
  } while (next !== '');
}
