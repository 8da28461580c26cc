// The only sources of the nodes' package mirror. Debian's needs the local server, since it sends no CORS headers.

/** The URL of each registry's index, by its name in --registry-mirror. */
export const packageRegistries = {
  pypi: 'https://pypi.org/simple',
  npm: 'https://registry.npmjs.org',
  debian: 'https://deb.debian.org/debian',
};

/** Where Debian moves a release at the end of its support. The same keys sign it. */
export const debianArchive = 'https://archive.debian.org/debian';

export const packageOrigins = [
  ...[...Object.values(packageRegistries), debianArchive].map((url) => new URL(url).origin),
  'https://files.pythonhosted.org',
];

/** The local server sets it to the URL that it requested from a mirror. */
export const sourceHeader = 'x-drydock-source';

/** Why a URL is blocked, or undefined. */
export const packageRefusal = (url: URL, origins = packageOrigins): string | undefined =>
  origins.includes(url.origin) && !url.username && !url.password
    ? undefined
    : `${url.origin} is blocked: packages come only from their registry, without credentials`;
