// A Vite plugin that divides the page or a worker into chunks, and names them for .size-limit.json and the tests.

import { basename, dirname } from 'node:path';
import type { Plugin } from 'vite';
import { closure, type LazyModule, mergeChunks } from './merge-chunks.ts';

/** The code of optional add-ons, without what their registry entries import. */
const optional =
  /\/addons\/(gateway-api|knative-serving|istio|flannel|image-registry|prometheus|routing)\/(?!(addon|hint|images|kinds|names|api\/names|api\/workloads)\.ts)/;

/** The dynamic imports of a first visit, which should load little unused code. */
const startup = [
  /\/ui\/figure\/(main|mount)\.ts$/,
  /\/(page-bridge|offline|authority|indexeddb-disk|stuck|xterm|monaco|shell\/index)\.ts$/,
  /\/(Terminals|Scrubber|Shortcuts|Inspector|ExternalClientsMenu|GlossaryText)\.svelte$/,
  /\/(PageTitle|StuckBanner|Links|ResourceGroups)\.svelte$/,
  /\/translation\/guard\.ts$/,
  /\/kubectl\/commands\/(apply|get|rollout)\b/,
  /\/addons\/(coredns|kube-proxy)\//,
];

/** How many times the unused bytes of a dynamic import count. Everything else at the start waits for the cluster. */
function weightOf(id: string): number {
  if (id.endsWith('/page-cluster.ts')) return 64;
  return startup.some((pattern) => pattern.test(id)) ? 16 : 1;
}

/** Chunks that are never merged, and that offline.mjs leaves out of the first visit. */
const separateChunks = {
  // Its licence lets users replace the file.
  openpgp: /\/node_modules\/openpgp\//,
  // With its importer, which would otherwise make a shared chunk load it.
  jschardet: /\/node_modules\/jschardet\/|\/encoding\/code-pages\.ts$/,
};
const separateChunkOf = (id: string) => Object.entries(separateChunks).find(([, modules]) => modules.test(id))?.[0];

/** The full page never loads these: a figure, and the hosts that run `whatif` and `explore` without workers. */
const inThreadEntry = /\/(ui\/figure\/main|(whatif|explore)\/local-host)\.ts$/;

/** In bytes of unminified source. A higher value gives fewer files. */
const maxWaste = 1_400_000;

const stem = (id: string) => basename(/\/(index|main)\.\w+$/.test(id) ? dirname(id) : id).replace(/\..*/, '');

/** Names a chunk after its largest module, with a preference for dynamic imports. */
function nameOf(modules: LazyModule[]): string {
  const rank = ({ size, entry, weight = 1 }: LazyModule) => size * (entry ? (4 * weight) ** 2 : 1);
  const [main] = modules.toSorted((a, b) => rank(b) - rank(a));
  const name = stem(main?.id ?? '');
  return modules.some((module) => module.optional) ? `addon-${name}` : name.replace(/^addon/, 'core-addon');
}

export function chunks(bundle: 'page' | 'worker'): Plugin {
  /** By module: NAME~NUMBER, since Rolldown would join chunks of the same name. */
  const groups = new Map<string, string>();
  return {
    name: 'drydock-chunks',
    apply: 'build',
    buildEnd() {
      const all = [...this.getModuleIds()].sort().flatMap((id) => this.getModuleInfo(id) ?? []);
      const importsOf = (id: string) => this.getModuleInfo(id)?.importedIds ?? [];
      const roots = all.filter(({ isEntry }) => isEntry).map(({ id }) => id);
      const targets = new Set(all.flatMap((module) => module.dynamicallyImportedIds));
      const initial = closure(roots, importsOf);
      const shared = `${bundle === 'page' ? 'index' : stem(roots[0] ?? '')}-shared`;
      for (const id of closure(targets, importsOf)) if (initial.has(id)) groups.set(id, shared);
      for (const { id } of all) {
        const name = separateChunkOf(id);
        if (name) groups.set(id, name);
      }

      const lazy = all
        .filter(({ id }) => !initial.has(id) && !separateChunkOf(id))
        .map(({ id, code, importedIds }) => ({
          id,
          // A component imports its styles by absolute path. The chunks must not depend on the checkout's location.
          size: code?.replaceAll(id, '').length ?? 0,
          imports: importedIds,
          // the lessons' files
          entry: targets.has(id) ? (id.endsWith('?raw') ? 'texts' : id) : undefined,
          weight: targets.has(id) ? weightOf(id) : 1,
          optional: optional.test(id),
        }));
      // Figures run the control plane in the page's thread. The full page must load none of that code.
      const ofPage = closure(roots, (id) =>
        [...importsOf(id), ...(this.getModuleInfo(id)?.dynamicallyImportedIds ?? [])].filter(
          (each) => !inThreadEntry.test(each),
        ),
      );
      const isOfFigure = ({ id }: LazyModule) => !ofPage.has(id);
      const ofFigure = lazy.filter(isOfFigure);
      // Stands for a figure's start, which should load little of the page's other code.
      const starts = ofFigure.filter(({ weight }) => weight > 1).map(({ id }) => id);
      const standIn = { id: '', size: 0, imports: [...closure(starts, importsOf)], entry: 'figure', weight: 32 };
      const merged = [
        [...lazy.filter((module) => !isOfFigure(module)), ...(starts.length > 0 ? [standIn] : [])],
        ofFigure,
      ]
        .flatMap((modules) => mergeChunks(modules, maxWaste))
        .map((modules) => modules.filter((module) => module !== standIn));
      for (const [index, modules] of merged.entries()) {
        const name = nameOf(modules);
        let prefix = bundle === 'worker' && !name.startsWith('addon-') ? 'worker-' : '';
        // .size-limit.json would take these for workers
        if (bundle === 'page' && /^(etcd|kube-)/.test(name)) prefix = 'page-';
        if (bundle === 'page' && modules.some(isOfFigure)) prefix = 'figure-';
        // offline.mjs leaves these out of the first visit
        if (stem(roots[0] ?? '') === 'assignment') prefix = 'assignment-';
        for (const { id } of modules) groups.set(id, `${prefix}${name}~${index}`);
      }
    },
    outputOptions: (options) => ({
      ...options,
      codeSplitting: {
        groups: [{ debugName: 'merged', name: (id) => groups.get(id), includeDependenciesRecursively: false }],
      },
      chunkFileNames: ({ name }) => `assets/${name.replace(/~\d+$/, '')}-[hash].js`,
    }),
  };
}
