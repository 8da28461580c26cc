// window.drydock: the stable scripting API of the page. See docs/console.md.
//
//   await drydock.ready                              the cluster, once it has been started
//   await drydock.fetch('/api/v1/pods')              a Response of the API server, as kubernetes-admin
//   await drydock.kubectl('get pods -o wide')        { stdout, stderr, exitCode }
//   await drydock.shell('for i in 1 2; do echo $i; done')   the same, of a script; variables and functions last
//   drydock.files.write('web.yaml', text)             puts a file into the editor, where kubectl apply -f finds it; also read, list, remove
//   drydock.cluster                                  the Cluster (src/cluster/cluster.ts), or undefined while it starts
//   drydock.version                                  of Drydock

import type { Cluster, KubectlResult } from '../../cluster/cluster.ts';
import { nodeOfProcess } from '../../cluster/config/config.ts';
import type { EditorFiles } from '../state/files/files.svelte.ts';
import { pause, repeat } from '../state/page-time.ts';
import type { Workspace } from './workspace.ts';

interface Automation {
  readonly version: string;
  readonly cluster: Cluster | undefined;
  /** Resolves once the cluster is available. */
  readonly ready: Promise<Cluster>;
  fetch(path: string, init?: RequestInit): Promise<Response>;
  kubectl(line: string | string[]): Promise<KubectlResult>;
  shell(text: string): Promise<KubectlResult>;
  /** The editor's files. */
  readonly files: {
    /** Resolves once the files are loaded. Until then, changes are queued, and `list` and `read` throw. */
    readonly ready: Promise<void>;
    list(): string[];
    read(name: string): string | undefined;
    write(name: string, text: string): void;
    remove(name: string): void;
  };
}

declare global {
  interface Window {
    drydock: Automation;
  }
}

const version = '0.1.0';

function filesApi(loading: Promise<Workspace>): Automation['files'] {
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
  };
}
