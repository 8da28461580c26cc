// The commands of the Files menu that load on first use. Each returns a notice, or ''.

import { pathOf } from '../../../base/files/path.ts';
import { download } from '../../common/download.ts';
import type { Features } from '../../state/features.ts';
import { Operations } from './operations.ts';
import { save } from './save-file.ts';

export const commands = {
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
