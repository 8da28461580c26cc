// The wording for a Python program whose output is still in its buffer, shared by `why` and `kubectl logs`.

import type { BufferedPython } from './inspection.ts';

export const unbufferAdvice = 'Add ENV PYTHONUNBUFFERED=1 to the Dockerfile, or set that variable in the pod.';

export function describeBuffering({ isLogEmpty, print }: BufferedPython): string {
  const missing = print ? `the output of print() at ${print}` : 'any output of print()';
  const emptyLogNote = isLogEmpty ? ' The log is still empty.' : '';
  return `Python buffers standard output in a container, so ${missing} waits until the buffer is full.${emptyLogNote}`;
}
