// A test terminal with a mock server that serves only pods.

import { memoryFiles } from '../../../base/files/memory-files.ts';
import type { ShellFiles } from '../../../base/files/shell-files.ts';
import type { KubectlIo } from '../io.ts';
import { createKubeconfig } from '../kubeconfig.ts';

const pods = {
  resource: 'pods',
  responseKind: { kind: 'Pod' },
  scope: 'Namespaced',
  singularResource: 'pod',
  verbs: ['create', 'get', 'list', 'watch'],
};

export const textOf = (data: string | Uint8Array): string =>
  typeof data === 'string' ? data : new TextDecoder().decode(data);

/** `handler` serves all requests except discovery. `seen` collects the output. */
export function podsTerminal(handler: KubectlIo['fetch']): {
  io: KubectlIo & { files: ShellFiles };
  seen: { out: string; err: string };
} {
  const seen = { out: '', err: '' };
  const io: KubectlIo & { files: ShellFiles } = {
    async fetch(path, init) {
      const items = path === '/api' ? [{ versions: [{ version: 'v1', resources: [pods] }] }] : [];
      if (path === '/api' || path === '/apis') return Response.json({ kind: 'APIGroupDiscoveryList', items });
      return handler(path, init);
    },
    stdout: (data) => {
      seen.out += textOf(data);
    },
    stderr: (data) => {
      seen.err += textOf(data);
    },
    files: memoryFiles(),
    clock: { now: () => 0, after: () => () => {} },
    config: createKubeconfig(),
  };
  return { io, seen };
}
