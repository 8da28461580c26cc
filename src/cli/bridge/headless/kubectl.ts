// Drydock's own kubectl for a cluster in this process, with this machine's files.

import { withCrypto } from '../../../base/env/crypto.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { streamOf, toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { Cluster, KubectlResult } from '../../../cluster/cluster.ts';
import { collect } from '../../../tools/kubectl/collect.ts';
import type { KubectlFiles, KubectlIo } from '../../../tools/kubectl/io.ts';
import { createKubeconfig } from '../../../tools/kubectl/kubeconfig.ts';
import { localFiles } from '../files/local-files.ts';

export interface LocalKubectl {
  run(line: string | string[], options?: { stdin?: string | undefined; signal?: AbortSignal }): Promise<KubectlResult>;
  /** For kubectl's reader of manifests. */
  io: Omit<KubectlIo, 'stdout' | 'stderr'>;
}

const { read, list } = localFiles(Number.POSITIVE_INFINITY);

/** Reading takes real time, during which virtual time must stand still. */
const files: KubectlFiles = {
  read: (...args) => withCrypto(() => read(...args)),
  list: (...args) => withCrypto(() => list(...args)),
};

/** Its commands share a kubeconfig, and each waits for the controllers to react to the one before. */
export function openKubectl(
  { conductor }: Pick<Cluster, 'conductor'>,
  { user, ...connection }: Pick<KubectlIo, 'fetch' | 'clock'> & { user?: string },
): LocalKubectl {
  const io = { ...connection, files, config: createKubeconfig({ user }), recentWrites: [] };
  return {
    io,
    async run(line, { stdin, signal } = {}) {
      const { runKubectl } = await loadModule(() => import('../../../tools/kubectl/run.ts'));
      const input = stdin === undefined ? undefined : streamOf(toBytes(stdin));
      // No controller reacts in a paused cluster.
      const recentWrites = conductor.state.paused ? undefined : io.recentWrites;
      return collect((each) => runKubectl(line, each), { ...io, recentWrites, stdin: input, signal });
    },
  };
}
