import { onAbort } from './on-abort.ts';

/** Iterates over a stream, which Safari cannot do natively. Leaving the loop or aborting `signal` cancels the stream. */
export async function* chunksOf(
  stream: ReadableStream<Uint8Array>,
  signal?: AbortSignal,
): AsyncGenerator<Uint8Array<ArrayBuffer>> {
  const reader = stream.getReader();
  const cancel = () => void reader.cancel().catch(() => {});
  const unsubscribe = signal && onAbort(signal, cancel);
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read())
      yield next.value as Uint8Array<ArrayBuffer>;
  } finally {
    unsubscribe?.();
    cancel();
  }
}
