// The type declarations that an editor needs for a user program.

import globals from './globals.ts?raw';

export { default as libraryDeclarations } from './drydock.ts?raw';

/** Without exports, a file's declarations are global. */
export const globalDeclarations = globals.replaceAll(/^export /gm, '');
