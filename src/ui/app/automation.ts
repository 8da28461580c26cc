// Implements window.drydock, the page's scripting API, which types/drydock.d.ts declares.

import type { Drydock, Files } from '../../../types/drydock.d.ts';
import { version } from '../../base/lib/version.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { EditorFiles } from '../state/files/files.svelte.ts';
import { repeat } from '../state/page-time.ts';
import type { Workspace } from './workspace.ts';

const readyPollMs = 50;

declare global {
  interface DrydockInternals {
    cluster: Cluster;
  }
}

function filesApi(loading: Promise<Workspace>): Files {
  let files: EditorFiles | undefined;
  const queued: (() => void)[] = [];
  function change(apply: () => void): void {
    if (files) apply();
    else queued.push(apply);
  }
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

/** Puts `drydock` on the window at once. */
export function openAutomation(loading: Promise<Workspace>): void {
  let workspace: Workspace | undefined;
  const prepared = loading.then((loaded) => {
    workspace = loaded;
    return loaded;
  });
  const ready = new Promise<Cluster>((resolve) => {
    const stop = repeat(readyPollMs, () => {
      const cluster = workspace?.connection.cluster;
      if (!cluster) return;
      stop();
      resolve(cluster);
    });
  });
  async function started() {
    const { commands, connection } = await prepared;
    await commands.waitForCluster();
    if (!connection.cluster) throw new Error(`the cluster could not start: ${connection.failure}`);
    return { commands, cluster: connection.cluster };
  }
  window.drydock = {
    version,
    get cluster() {
      return workspace?.connection.cluster;
    },
    ready,
    fetch: async (path, init) => (await started()).cluster.fetch(path, init),
    kubectl: async (line) => {
      const command = typeof line === 'string' ? line.trim().replace(/^kubectl\s+/, '') : line;
      return (await started()).commands.kubectl(command);
    },
    shell: async (text) => (await started()).commands.script(text),
    files: filesApi(loading),
  } satisfies Drydock<Cluster>;
}
