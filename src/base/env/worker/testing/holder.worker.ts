// A test process that writes to a disk and reports it.

import { lockDisk } from '../disk-locks.ts';

lockDisk('held/one');
postMessage('running');
