// Names the build's chunks. workers/service-worker.ts caches "addon-" chunks only after one is used, and the prefix
// "worker-" keeps a worker's copy of a library out of the page's budget in .size-limit.json.

/** The code of optional add-ons, without their registry entries, which are always loaded. */
const optional =
  /[\\/]addons[\\/](gateway-api|knative-serving|istio|routing)[\\/](?!(addon|images|kinds|names)\.ts)|[\\/]ui[\\/]mesh[\\/]/;

export const chunkFileNames =
  (prefix: string) =>
  ({ name, moduleIds }: { name: string; moduleIds: string[] }): string => {
    if (moduleIds.some((id) => optional.test(id))) return 'assets/addon-[name]-[hash].js';
    // A core module such as addon-state.ts must not be taken for an add-on's chunk.
    return `assets/${prefix || (name.startsWith('addon') ? 'core-' : '')}[name]-[hash].js`;
  };
