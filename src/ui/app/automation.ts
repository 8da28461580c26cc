// Implements window.drydock, the page's scripting API, which types/drydock.d.ts declares.

import type { Drydock, Files } from '../../../types/drydock.d.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { nodeOfProcess } from '../../cluster/config/config.ts';
import { version } from '../../lib/version.ts';
import type { EditorFiles } from '../state/files/files.svelte.ts';
import { pause, repeat } from '../state/page-time.ts';
import type { Workspace } from './workspace.ts';

declare global {
  interface DrydockInternals {
    cluster: Cluster;
  }
}

function filesApi(loading: Promise<Workspace>): Files {
  let files: EditorFiles | undefined;
  const queued: (() => void)[] = [];
  const change = (apply: () => void) => void (files ? apply() : queued.push(apply));
  function loaded(): EditorFiles {
    if (!files) throw new Error('the files are still loading: await drydock.files.ready first');
    return files;
  }
  const storable = (name: string) => loaded().storableName(String(name));
  return {
    ready: loading.then((workspace) => {
      files = workspace.files;
      for (const apply of queued.splice(0)) queueMicrotask(apply); // so that one error does not drop the rest
    }),
    list: () => loaded().names,
    read: (name) => loaded().get(storable(name))?.text,
    write: (name, text) =>
      change(() => {
        const target = storable(name);
        if (target !== String(name))
          console.warn(`${name} is stored as ${target}: a file and a folder cannot share a name`);
        loaded().put(target, String(text));
      }),
    remove: (name) => change(() => loaded().remove(storable(name))),
  };
}

/** In wall-clock time, because the node's own boot timeout does not run during a pause or a stalled download. */
const staticPodTimeout = 180_000;

/** An API server that is a static pod refuses connections while its node boots. One that is down is not awaited. */
function awaitsStaticPod(cluster: Cluster): boolean {
  const processes = cluster.processes();
  if (processes.some(({ state, damage }) => damage || state === 'killed' || state === 'failed')) return false;
  const servers = processes.filter(
    ({ name, role }) => role === 'kube-apiserver' && nodeOfProcess(cluster.config, name),
  );
  return servers.length > 0 && servers.every(({ state }) => state === 'starting');
}

/** Puts `drydock` on the window at once. */
export function openAutomation(loading: Promise<Workspace>): void {
  let workspace: Workspace | undefined;
  void loading.then((loaded) => {
    workspace = loaded;
  });
  const clusterWhen = (holds: (cluster: Cluster) => boolean) =>
    new Promise<Cluster>((resolve) => {
      const stop = repeat(50, () => {
        const cluster = workspace?.connection.cluster;
        if (!cluster || !holds(cluster)) return;
        stop();
        resolve(cluster);
      });
    });
  const ready = clusterWhen(() => true);
  const started = ready.then((cluster) =>
    Promise.race([clusterWhen((current) => !awaitsStaticPod(current)), pause(staticPodTimeout).then(() => cluster)]),
  );
  window.drydock = {
    version,
    get cluster() {
      return workspace?.connection.cluster;
    },
    ready,
    fetch: async (path, init) => (await started).fetch(path, init),
    kubectl: async (line) => {
      await started;
      const command = typeof line === 'string' ? line.trim().replace(/^kubectl\s+/, '') : line;
      return (await loading).commands.kubectl(command);
    },
    shell: async (text) => {
      await started;
      return (await loading).commands.script(text);
    },
    files: filesApi(loading),
  } satisfies Drydock<Cluster>;
}
