// Loads the YAML parser and serializer lazily, because few requests need them.
//
// Invariant: handle() loads them before it serves a YAML request. Server-side apply loads them itself, because its body
// is usually JSON despite the media type.

type Yaml = typeof import('../../api/serializer/documents.ts');

let loaded: Yaml | undefined;

/** Whether the request body or the response is YAML. Excludes apply patches. */
export const usesYaml = ({ headers }: Request): boolean =>
  /application\/yaml/i.test(headers.get('content-type') ?? '') || /yaml/i.test(headers.get('accept') ?? '');

export async function loadYaml(): Promise<void> {
  loaded ??= await import('../../api/serializer/documents.ts');
}

/** Throws if it could not be loaded. */
export function yaml(): Yaml {
  if (!loaded) throw new Error('YAML was not loaded for this request');
  return loaded;
}
