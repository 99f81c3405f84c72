/** A flat collection of named files: a directory, or a prefix in an S3 bucket. Every method throws `StorageError`. */
export interface ObjectStore extends Disposable {
  /** The path or URL of a file, or of the store itself. */
  pathOf(name?: string): string;
  /** The size of every file whose name starts with `prefix`. */
  list(prefix: string): Promise<Map<string, number>>;
  /** Starts a file, which gets its name only when it is finished. */
  create(name: string): Promise<ObjectWriter>;
  read(name: string): AsyncIterable<Uint8Array>;
  /** Succeeds if there is no such file. */
  remove(name: string): Promise<void>;
  /** Removes the data of a writer that was neither finished nor disposed of. */
  removeUnfinished(name: string): Promise<void>;
}

/** Disposing of an unfinished writer discards its data. */
export interface ObjectWriter extends AsyncDisposable {
  write(...parts: Uint8Array[]): Promise<void>;
  finish(): Promise<void>;
}

export class StorageError extends Error {
  /** `missing`: there is no such file. `denied`: retrying cannot help. */
  readonly kind: 'missing' | 'denied' | 'other';

  constructor(message: string, kind: StorageError['kind'] = 'other') {
    super(message);
    this.name = 'StorageError';
    this.kind = kind;
  }
}

/** An S3-compatible bucket. */
export interface Bucket {
  bucket: string;
  /** Empty, or ends with a slash. */
  prefix: string;
  /** Absent for Amazon S3. */
  endpoint?: string;
  region?: string;
  /** An AWS shared credentials file. If absent, the SDK's default credential chain applies. */
  credentials?: string;
}

export async function writeText(store: ObjectStore, name: string, text: string): Promise<void> {
  await using writer = await store.create(name);
  await writer.write(Buffer.from(text));
  await writer.finish();
}

export async function readText(store: ObjectStore, name: string): Promise<string> {
  return Buffer.concat(await Array.fromAsync(store.read(name))).toString('utf8');
}
