export type Bytes = AsyncIterable<Uint8Array>;

/** For decompressors, whose default of 16 KiB is much slower. */
export const chunkSize = 256 * 1024;

/** Reads a stream in pieces of any size. It never closes the stream. */
export class ByteReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #buffered: Buffer = Buffer.alloc(0);

  constructor(bytes: Bytes) {
    this.#chunks = bytes[Symbol.asyncIterator]();
  }

  /** The next bytes, without consuming them. Fewer than `length` only at the end. */
  async peek(length: number): Promise<Buffer> {
    while (this.#buffered.length < length) {
      const { done, value } = await this.#chunks.next();
      if (done) break;
      const chunk = Buffer.from(value.buffer, value.byteOffset, value.length);
      this.#buffered = this.#buffered.length === 0 ? chunk : Buffer.concat([this.#buffered, chunk]);
    }
    return this.#buffered.subarray(0, length);
  }

  /** Exactly `length` bytes. Throws if the stream ends first. */
  async read(length: number): Promise<Buffer> {
    const bytes = await this.peek(length);
    if (bytes.length < length) throw truncated();
    this.#buffered = this.#buffered.subarray(length);
    return bytes;
  }

  /** What has arrived, up to `most` bytes. Empty only at the end. */
  async readSome(most = Infinity): Promise<Buffer> {
    await this.peek(1);
    return this.read(Math.min(most, this.#buffered.length));
  }

  unread(bytes: Buffer): void {
    this.#buffered = this.#buffered.length === 0 ? bytes : Buffer.concat([bytes, this.#buffered]);
  }

  async *rest(): AsyncGenerator<Buffer> {
    for (let chunk = await this.readSome(); chunk.length > 0; chunk = await this.readSome()) yield chunk;
  }
}

export function truncated(): Error {
  return new Error('the file is truncated, so some files are missing');
}

/** Lets a consumer stop early without closing `chunks`, on which the rest of the archive depends. */
export function withoutClosing(chunks: AsyncGenerator<Uint8Array>): Bytes {
  return { [Symbol.asyncIterator]: () => ({ next: () => chunks.next() }) };
}

export async function skipRest(chunks: AsyncGenerator<Uint8Array>): Promise<void> {
  while (!(await chunks.next()).done);
}
