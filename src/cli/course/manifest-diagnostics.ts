// Checks a manifest against the built-in schemas, without a cluster.

import { meantBy } from '../../tools/kubectl/advice/versions.ts';
import type { Diagnostic } from '../../tools/manifests/diagnostic.ts';
import type { ManifestFile } from '../../tools/manifests/manifest.ts';
import { SchemaCatalog } from '../../tools/manifests/schema/catalog.ts';
import { schemaDiagnostics } from '../../tools/manifests/schema/diagnostics.ts';
import { missingTypeFields } from '../../tools/manifests/validation/kinds.ts';

/** Without a server, the catalog uses the built-in schemas. */
const catalog = new SchemaCatalog(
  async () => {},
  () => Promise.reject(new Error('no server')),
  () => {},
);

type TypeFields = { apiVersion: string; kind: string };
type CrdSpec = { group?: string; names?: { kind?: string } } | undefined;

function hasCrdFor({ apiVersion, kind }: TypeFields, project: readonly ManifestFile[]): boolean {
  const objects = project.flatMap(({ manifests }) => manifests.map(({ object }) => object));
  return objects.some((object) => {
    const spec = (object as { spec?: unknown }).spec as CrdSpec;
    const isCrd = object.kind === 'CustomResourceDefinition';
    return isCrd && spec?.names?.kind === kind && apiVersion.startsWith(`${spec.group}/`);
  });
}

/** `unknownType` is the severity of a wrong kind or apiVersion that none of the project's CRDs defines. */
export async function manifestDiagnostics(
  file: ManifestFile,
  project: readonly ManifestFile[],
  unknownType: 'warning' | 'error' = 'warning',
): Promise<Diagnostic[]> {
  const found = [...missingTypeFields(file.text), ...(await schemaDiagnostics(file, project, catalog))];
  for (const { object, locate } of file.manifests)
    for (const key of ['apiVersion', 'kind'] as const) {
      const message = meantBy(object.apiVersion, object.kind)?.[key]?.message;
      if (!message) continue;
      const severity = hasCrdFor(object, project) ? 'warning' : unknownType;
      found.push({ ...locate([key]), severity, message });
    }
  return found;
}
