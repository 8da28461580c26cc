// Checks a manifest against the built-in schemas, without a cluster.

import { meantBy } from '../../kubectl/advice/versions.ts';
import type { Diagnostic } from '../../manifests/diagnostic.ts';
import type { ManifestFile } from '../../manifests/manifest.ts';
import { SchemaCatalog } from '../../manifests/schema/catalog.ts';
import { schemaDiagnostics } from '../../manifests/schema/diagnostics.ts';
import { missingTypeFields } from '../../manifests/validation/kinds.ts';

/** Without a server, the catalog uses the built-in schemas. */
const catalog = new SchemaCatalog(
  async () => {},
  () => Promise.reject(new Error('no server')),
  () => {},
);

export async function manifestDiagnostics(file: ManifestFile, project: readonly ManifestFile[]): Promise<Diagnostic[]> {
  const found = [...missingTypeFields(file.text), ...(await schemaDiagnostics(file, project, catalog))];
  for (const { object, locate } of file.manifests)
    for (const key of ['apiVersion', 'kind'] as const) {
      const message = meantBy(object.apiVersion, object.kind)?.[key]?.message;
      if (message) found.push({ ...locate([key]), severity: 'warning', message });
    }
  return found;
}
