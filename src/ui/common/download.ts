import { later } from '../state/page-time.ts';

const revokeDelayMs = 10_000;

/** Downloads a file under the last segment of `name`. A Blob keeps its own media type. */
export function download(
  name: string,
  content: Blob | string | Uint8Array<ArrayBuffer>,
  type = 'text/plain;charset=utf-8',
): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(content instanceof Blob ? content : new Blob([content], { type }));
  link.download = name.split('/').at(-1) ?? name;
  link.click();
  later(revokeDelayMs, () => URL.revokeObjectURL(link.href));
}
