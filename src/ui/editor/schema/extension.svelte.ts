// Completion, hover and validation from the cluster's OpenAPI.

import { untrack } from 'svelte';
import type { CustomResourceDefinition } from '../../../kubernetes/api/generated/types.ts';
import { SchemaCatalog } from '../../../tools/manifests/schema/catalog.ts';
import { schemaDiagnostics } from '../../../tools/manifests/schema/diagnostics.ts';
import { LiveList } from '../../state/live-list.svelte.ts';
import { debounced, pause } from '../../state/page-time.ts';
import { backgroundFetch } from '../extensions/background-fetch.ts';
import type { Extension } from '../extensions/extension.ts';
import { registerProviders } from './providers.ts';
import { showSkeletonHint } from './skeleton-hint.ts';
import { startYamlService } from './yaml-service.ts';

/** In ms. The API server publishes a CRD's schema shortly after storing it. */
const publishDelay = 300;

export const schemaExtension: Extension = (host) => {
  let revision = $state(0);
  const catalog = new SchemaCatalog(pause, backgroundFetch(host.features), () => revision++);
  const invalidate = debounced(publishDelay, () => catalog.invalidate());
  const definitions = new LiveList<CustomResourceDefinition>(
    '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
    'apiextensions.k8s.io/v1',
    'CustomResourceDefinition',
  );

  $effect(() => {
    const { cluster } = host.features.connection;
    if (cluster) untrack(() => definitions.open(backgroundFetch(host.features)));
    return () => definitions.close();
  });

  $effect(() => {
    void revision;
    const { open, project } = host;
    if (!open) return;
    let isCurrent = true;
    void schemaDiagnostics(open, project, catalog, () => host.scheduler.turn()).then((found) => {
      if (isCurrent) host.setDiagnostics('Kubernetes schema', open, found);
    });
    return () => {
      isCurrent = false;
    };
  });

  return [
    { dispose: definitions.subscribe(invalidate) },
    startYamlService(),
    ...showSkeletonHint(host),
    ...registerProviders((model, position) => ({
      name: host.nameOf(model.uri),
      text: model.getValue(),
      offset: model.getOffsetAt(position),
      catalog,
      definitions: definitions.allNow,
    })),
  ];
};
