// The disk of a process in the page. Only the workers that store something bundle it.

import type { Disk } from '../disk.ts';
import { pausableDisk } from './disk-pause.ts';
import { openIndexedDbDisk } from './indexeddb-disk.ts';

export const openProcessDisk = (name: string): Disk => pausableDisk(openIndexedDbDisk(name), name);
