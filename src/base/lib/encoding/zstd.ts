// Decompresses zstd with libzstd's WebAssembly build, from zstddec.
//
// zstddec's own wrapper ignores errors, and has one instance whose memory never shrinks. Only its module is used here.
// It is taken through a private method, so package.json pins the exact version.

import { ZSTDDecoder } from 'zstddec';

interface Libzstd {
  memory: WebAssembly.Memory;
  malloc(size: number): number;
  free(pointer: number): void;
  /** The output's size, or a negative error code. */
  ZSTD_decompress(output: number, capacity: number, input: number, size: number): number;
}

let compiled: Promise<WebAssembly.Module> | undefined;

const compile = () =>
  new Promise<WebAssembly.Module>((resolve, reject) => {
    const decoder = new ZSTDDecoder();
    decoder._init = ({ module }) => resolve(module);
    // The hook runs only for the first caller of init(), so nothing else may import zstddec.
    decoder.init().then(() => reject(new Error('zstddec did not provide its module')), reject);
  });

/**
 * The decoder takes any number of frames, and throws if they are corrupt or hold more than `maxSize` bytes. Its memory
 * is freed when it is garbage collected.
 */
export async function createZstdDecoder(): Promise<(bytes: Uint8Array, maxSize: number) => Uint8Array<ArrayBuffer>> {
  compiled ??= compile();
  const instance = await WebAssembly.instantiate(await compiled, { env: { emscripten_notify_memory_growth() {} } });
  const { memory, malloc, free, ZSTD_decompress } = instance.exports as unknown as Libzstd;
  return (bytes, maxSize) => {
    const input = malloc(bytes.length + maxSize);
    if (!input) throw new RangeError('not enough memory to decompress zstd data');
    const output = input + bytes.length;
    new Uint8Array(memory.buffer).set(bytes, input);
    const size = ZSTD_decompress(output, maxSize, input, bytes.length);
    const content = size >= 0 && new Uint8Array(memory.buffer, output, size).slice();
    free(input);
    if (!content) throw new Error('invalid zstd data');
    return content;
  };
}
