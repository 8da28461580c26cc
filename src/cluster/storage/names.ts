// The names of a sandbox's IndexedDB databases. Workers import this too.

/** The ID of a plain site's first sandbox. */
export const firstId = 'drydock';
export const idPrefix = 'sandbox-';

/** The disk of a process; without one, the prefix of everything that resetting the cluster deletes. */
export const diskOf = (id: string, process = ''): string => `drydock/${id}/${process}`;

/** The prefix of what outlives a reset. */
export const dataOf = (id: string): string => `drydock-data/${id}/`;

export const filesDatabaseOf = (id: string): string => `${dataOf(id)}files`;

/** The disk that holds the last run of `whatif`. */
export const whatIfDiskOf = (id: string): string => `${dataOf(id)}whatif`;

/** The disk that a sandbox's nodes share for images. */
export function imageDiskOf(id: string): string {
  if (id.startsWith(idPrefix)) return `${dataOf(id)}images`;
  return id.startsWith('separate-') ? diskOf(id, 'images') : 'drydock images';
}

/** The prefixes of all databases of a sandbox. */
export const databasesOf = (id: string): string[] => [diskOf(id), dataOf(id), imageDiskOf(id), `damaged/${diskOf(id)}`];

/** The package mirror's cache, which a site's sandboxes share. */
export const packageDisk = 'drydock packages';

/** The cache of bundled images' layers, which a site's sandboxes share. */
export const layerDisk = 'drydock layers';

/** In storage format 1, this setting told the first sandbox's volumes from those of the one set aside. */
export const volumeSetKey = 'drydock/volumes';

/** The prefix of the volumes' databases. */
export const volumesOf = (id: string, set?: string | null): string => diskOf(id, `disks${set ? `-${set}` : ''}/`);

/** Where storage format 1 kept the sandbox that it set aside. */
export const asideDisk = 'drydock-aside';
