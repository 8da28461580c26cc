// The commands of the Files menu that load on first use. Each returns a notice, or ''.

import { pathOf } from '../../../base/files/path.ts';
import { download } from '../../common/download.ts';
import type { Features } from '../../state/features.ts';
import { Operations } from './operations.ts';
import { save } from './save-file.ts';

const controllerTemplate = `// An example controller. Press Run, then:
//   kubectl create namespace team-a
//   kubectl get configmap welcome -n team-a -o yaml
// Delete the ConfigMap, and the next reconcile recreates it.
import { controller } from 'drydock';

controller({
  name: 'welcome',
  watches: 'Namespace',
  owns: ['ConfigMap'],
  async reconcile(namespace, { apply, plan }) {
    if (!namespace || namespace.metadata.deletionTimestamp) return;
    if (/^(kube-|default$)/.test(namespace.metadata.name)) return;
    await plan('ensure that ConfigMap "welcome" exists');
    await apply(
      {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: 'welcome', namespace: namespace.metadata.name },
        data: { greeting: \`Welcome to \${namespace.metadata.name}\` },
      },
      { owner: namespace },
    );
  },
});
`;

export const commands = {
  /** Opens controller.ts, creating it from the template if needed. */
  newController({ files }: Features) {
    const name = 'controller.ts';
    if (files.get(name)) files.show(name);
    else files.put(name, controllerTemplate);
    return '';
  },

  delete: ({ files }: Features) => new Operations(files).delete([pathOf(files.openName)]),

  save: ({ files }: Features) => (files.open ? save(files.open, files) : ''),

  async downloadFiles({ files }: Features) {
    download('drydock-files.zip', (await import('./zip-files.ts')).zipFiles(files), 'application/zip');
    return 'Downloaded drydock-files.zip.';
  },

  async downloadObjects(features: Features) {
    const exported = await (await import('../../share/export-manifests.ts')).exportManifests(features);
    if (!exported) return 'The cluster has no objects to export.';
    const prerequisites = exported.needs.length > 0 ? ', and lists the prerequisites' : '';
    return `Downloaded cluster.yaml. Its header explains how to apply it to another cluster${prerequisites}.`;
  },
};
