interface Sink {
  destroyed: boolean;
  write(bytes: Uint8Array): boolean;
  on(event: 'drain' | 'close', listener: () => void): unknown;
  off(event: 'drain' | 'close', listener: () => void): unknown;
}

/** Writes with backpressure. Returns false if the stream's reader has destroyed it, which need not emit an error. */
export async function writeTo(stream: Sink, bytes: Uint8Array): Promise<boolean> {
  if (!stream.destroyed && !stream.write(bytes))
    await new Promise<void>((resolve) => {
      const done = () => {
        stream.off('drain', done);
        stream.off('close', done);
        resolve();
      };
      stream.on('drain', done);
      stream.on('close', done);
    });
  return !stream.destroyed;
}
