// Holds the load generator, which outlives the inspector and is loaded on demand.

import type { ServiceLoad } from './load.svelte.ts';

export class ActiveLoad {
  /** The running load generator. */
  current = $state.raw<ServiceLoad | undefined>();
}
