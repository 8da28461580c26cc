import { expect, test } from 'vitest';
import { readIoStats } from './io-stats.ts';

const netDev = `Inter-|   Receive                                                |  Transmit
 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
    lo:     500       5    0    0    0     0          0         0      500       5    0    0    0     0       0          0
 tunl0:       0       0    0    0    0     0          0         0        0       0    0    0    0     0       0          0
  eth0:123456789     10    1    2    0     0          0         0     4000      20    3    4    0     0       0          0
`;

const layouts = {
  v2: {
    '/proc/7/cgroup': '0::/../../drydock.slice/a.scope\n',
    '/host/sys/fs/cgroup/drydock.slice/a.scope/io.stat':
      '7:0 \n8:0 rbytes=4096 wbytes=8192 rios=1 wios=2 dbytes=0 dios=0\n',
  },
  v1: {
    '/proc/7/cgroup': '7:blkio:/drydock.slice/a.scope\n0::/\n',
    '/host/sys/fs/cgroup/blkio/drydock.slice/a.scope/blkio.throttle.io_service_bytes':
      '8:0 Read 4096\n8:0 Write 8192\n8:0 Total 12288\nTotal 12288\n',
    '/host/sys/fs/cgroup/blkio/drydock.slice/a.scope/blkio.throttle.io_serviced': '8:0 Read 1\n8:0 Write 2\n',
  },
};

test.each(Object.entries(layouts))('reads cgroup %s, and nothing of a process that has exited', async (_, cgroups) => {
  const files = new Map(
    Object.entries({ '/proc/diskstats': '   8       0 sda 1 2 3\n', '/proc/7/net/dev': netDev, ...cgroups }),
  );
  const read = async (paths: string[]) =>
    paths.map((path) => (files.has(path) ? new TextEncoder().encode(files.get(path)) : undefined));
  const containers = [
    { id: 'a', pid: 7 },
    { id: 'exited', pid: 8 },
  ];
  expect(await readIoStats({ read }, '/host', containers)).toEqual([
    {
      containerId: 'a',
      cgroup: '/drydock.slice/a.scope',
      interfaces: [
        {
          name: 'eth0',
          receive: { bytes: 123456789, packets: 10, errors: 1, dropped: 2 },
          transmit: { bytes: 4000, packets: 20, errors: 3, dropped: 4 },
        },
      ],
      disks: [{ device: '/dev/sda', reads: 1, readBytes: 4096, writes: 2, writtenBytes: 8192 }],
    },
    { containerId: 'exited', interfaces: [], disks: [] },
  ]);
});
