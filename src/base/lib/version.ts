// Drydock's version.

import manifest from '../../../package.json' with { type: 'json' };

// Destructuring would keep the rest of package.json in the page's bundle.
export const version: string = manifest.version;
