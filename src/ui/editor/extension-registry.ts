// The editor's extensions, in the order of their lenses.

import type { Extension } from './extensions/extension.ts';

interface Registration {
  load(): Promise<Extension>;
  /** Could give away the answer to an exercise, so a lesson can turn it off. */
  assists: boolean;
}

export const extensions: Registration[] = [
  { assists: false, load: async () => (await import('./schema/extension.svelte.ts')).schemaExtension },
  { assists: true, load: async () => (await import('./live/extension.svelte.ts')).liveExtension },
  { assists: true, load: async () => (await import('./references/extension.svelte.ts')).referencesExtension },
  { assists: true, load: async () => (await import('./validation/extension.svelte.ts')).validationExtension },
];
