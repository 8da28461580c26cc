// The page's entry point: wires together the UI, the lessons, the cluster and kubectl. Modules of one layer cannot
// import each other, so they are composed here.

// First, because it keeps the other modules of a figure from reading storage.
import './ui/state/figure-mode.ts';
import type { Cluster } from './cluster/cluster.ts';
import { startPage } from './ui/app/main.ts';
import { isFigure } from './ui/state/figure-mode.ts';

const kubectl = () => import('./shell/index.ts');

/** Preloads `kubectl apply`, which creates a lesson's start state, while the lesson still waits for the nodes. */
async function preloadApply(cluster: Cluster): Promise<void> {
  // Wait for the API server to respond: loading any sooner would take CPU time from its startup.
  await (await cluster.fetch('/version')).text();
  await Promise.all([kubectl(), import('./tools/kubectl/commands/apply.ts')]);
}

function startFullPage(): void {
  const lessons = async () => (await import('./lessons/index.ts')).lessonCatalog;

  void startPage({
    script: import.meta.url,
    lessons: {
      list: async () => (await lessons()).list(),
      read: async (imports) => (await lessons()).read(imports),
      summary: async (id, imports) => (await lessons()).summary(id, imports),
      plan: async (id, imports) => (await lessons()).plan(id, imports),
      open: async (id, host, imports) => (await lessons()).open(id, host, imports),
    },
    kubectl,
    start: async ({ small, replace }) => {
      if (new URLSearchParams(location.search).has('window'))
        return (await import('./cluster/browser/remote-cluster.ts')).startRemoteCluster();
      const { acceptInvitations, startPageCluster } = await import('./cluster/browser/page-cluster.ts');
      await acceptInvitations();
      const base = new URL('./', document.baseURI).href;
      const saveLessons = async () =>
        (await import('./ui/learn/session/offline-paths.ts')).keepPathsSaved(base, !small);
      const cluster = await startPageCluster({ small, replace, base, saveLessons });
      // A failure is reported when the lesson needs the code.
      if (location.hash.startsWith('#lesson/')) preloadApply(cluster).catch(() => {});
      return cluster;
    },
  });
}

if (isFigure) void import('./ui/figure/main.ts').then(({ startFigure }) => startFigure(kubectl));
else startFullPage();
