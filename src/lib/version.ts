import manifest from '../../package.json' with { type: 'json' };

/** Drydock's version, as MAJOR.MINOR.PATCH. */
export const version = manifest.version;
