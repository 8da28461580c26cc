// Command-line tools as hosted programs, for `kubectl exec` or as a container's main process.

import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';

/** A main process prints to the container's log. */
export async function print(host: ContainerHost, stream: 'stdout' | 'stderr', content: string | Uint8Array) {
  if (host.print) await host.print(stream, content);
  else if (content.length > 0)
    for (const line of new TextDecoder().decode(toBytes(content)).replace(/\n$/, '').split('\n')) host.log(line);
}

/** A program resolves once it has started, so it must not wait for its work. */
export function exitAfter(host: ContainerHost, work: Promise<number>): void {
  work.then(host.exit, (error) => {
    host.log(messageOf(error));
    host.exit(1);
  });
}
