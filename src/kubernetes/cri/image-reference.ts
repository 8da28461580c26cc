// Parses and formats image references, following github.com/distribution/reference.
// Invariant: formatting gives the full name ("docker.io/library/nginx:latest"), which parses to the same reference.

import { memoize } from '../../base/lib/memoize.ts';

export interface ImageReference {
  /** "docker.io", "localhost:5000". */
  domain: string;
  /** "library/nginx". */
  path: string;
  /** "latest" when neither a tag nor a digest was given. Empty when there is only a digest. */
  tag: string;
  /** "sha256:<64 hex>", or empty. */
  digest: string;
}

const pathComponent = /^[a-z0-9]+(?:(?:\.|_|__|-+)[a-z0-9]+)*$/;
const domainPattern =
  /^(?:(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])(?:\.(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9]))*|\[[a-fA-F0-9:]+\])(?::[0-9]+)?$/;
const tagPattern = /^[\w][\w.-]{0,127}$/;
const digestPattern = /^[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}$/;

/** The normalized reference, or distribution's error message ("invalid reference format"). */
export function parseImageReference(text: string): ImageReference | { error: string } {
  const invalid = { error: 'invalid reference format' };
  if (text === '') return { error: 'repository name must have at least one component' };
  let rest = text;
  let digest = '';
  const at = rest.indexOf('@');
  if (at >= 0) {
    digest = rest.slice(at + 1);
    rest = rest.slice(0, at);
    if (!digestPattern.test(digest)) return invalid;
  }
  let tag = '';
  const colon = rest.lastIndexOf(':');
  if (colon > rest.lastIndexOf('/')) {
    tag = rest.slice(colon + 1);
    rest = rest.slice(0, colon);
    if (!tagPattern.test(tag)) return invalid;
  }
  let domain = 'docker.io';
  let path = rest;
  const slash = rest.indexOf('/');
  const first = slash < 0 ? '' : rest.slice(0, slash);
  const startsWithDomain = /[.:]/.test(first) || first === 'localhost' || first.toLowerCase() !== first;
  if (startsWithDomain) {
    domain = first;
    path = rest.slice(slash + 1);
    if (!domainPattern.test(domain)) return invalid;
  }
  const components = path.split('/');
  const hasUpperCase = path.toLowerCase() !== path;
  if (hasUpperCase && components.every((part) => /^[\w.-]+$/.test(part))) {
    const repository = domain === 'docker.io' && !path.includes('/') ? `library/${path}` : path;
    return { error: `invalid reference format: repository name (${repository}) must be lowercase` };
  }
  if (!components.every((part) => pathComponent.test(part))) return invalid;
  if (domain === 'index.docker.io') domain = 'docker.io';
  if (domain === 'docker.io' && !path.includes('/')) path = `library/${path}`;
  if (tag === '' && digest === '') tag = 'latest';
  return { domain, path, tag, digest };
}

/** "docker.io/library/nginx:1.27". */
export function formatImageReference(reference: ImageReference): string {
  const tag = reference.tag ? `:${reference.tag}` : '';
  const digest = reference.digest ? `@${reference.digest}` : '';
  return imageRepository(reference) + tag + digest;
}

/** The name without its tag or digest: "docker.io/library/nginx". */
export function imageRepository(reference: ImageReference): string {
  return `${reference.domain}/${reference.path}`;
}

/** "docker.io/library/nginx:latest" for "nginx". Throws for an invalid reference. */
export function fullName(text: string): string {
  const parsed = parseImageReference(text);
  if ('error' in parsed) throw new Error(`invalid reference "${text}": ${parsed.error}`);
  return formatImageReference(parsed);
}

/** The part of a Docker Hub image's full name that users omit. */
export const dockerHubPrefix = /^docker\.io\/(library\/)?/;

/** The repository in an image's name, or the name itself if it is invalid. */
export const repositoryOf = memoize((image) => {
  const reference = parseImageReference(image);
  return 'error' in reference ? image : imageRepository(reference);
});
