// Builds API request paths, with the validation and messages of client-go's rest.Request.
//
// Invariant: a name is exactly one path segment. Unchecked, "" or "." would address the collection and ".." its
// namespace, because URL parsing resolves dot segments even when they are percent-encoded.

export interface PathResource {
  group: string;
  version: string;
  plural: string;
  namespaced: boolean;
}

/** Names that are one path segment (RBAC roles, pod volumes' files): no "/", no "%", not "." or "..". */
export function isValidPathSegmentName(value: string): string[] {
  if (value === '.' || value === '..') return [`may not be '${value}'`];
  return ['/', '%'].filter((each) => value.includes(each)).map((each) => `may not contain '${each}'`);
}

/** Validates and escapes one segment. Manifests and user code can supply values that are not strings. */
export function pathSegment(value: unknown, what = 'resource name'): string {
  const text = String(value ?? '');
  if (text === '') throw new Error(`${what} may not be empty`);
  const errors = isValidPathSegmentName(text);
  if (errors.length > 0) throw new Error(`invalid ${what} ${JSON.stringify(text)}: [${errors.join(' ')}]`);
  return encodeURIComponent(text);
}

/** A template tag for the path of a fixed resource. Each value goes through `pathSegment`. */
export function apiPath(literals: TemplateStringsArray, ...values: (string | number | undefined)[]): string {
  let path = literals[0] ?? '';
  for (let i = 1; i < literals.length; i++) {
    const what = path.endsWith('/namespaces/') ? 'namespace' : 'resource name';
    path += pathSegment(values[i - 1], what) + literals[i];
  }
  return path;
}

/** Without a namespace, the collection spans all namespaces. */
export function collectionPath({ group, version, plural, namespaced }: PathResource, namespace?: string): string {
  const root = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
  const scope = namespaced && namespace ? apiPath`/namespaces/${namespace}` : '';
  return `${root}${scope}/${plural}`;
}

/** Throws unless the arguments identify one object. */
export function objectPath(
  resource: PathResource,
  namespace: string | undefined,
  name: string | undefined,
  subresource?: string,
): string {
  const path = `${collectionPath(resource, namespace)}/${pathSegment(name)}`;
  if (resource.namespaced && !namespace)
    throw new Error('an empty namespace may not be set when a resource name is provided');
  return subresource ? `${path}/${pathSegment(subresource, 'subresource')}` : path;
}
