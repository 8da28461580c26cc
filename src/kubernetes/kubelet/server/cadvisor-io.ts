// cAdvisor's series for the network and for disks.

import { formatFamily, type Labels, type Sample } from '../../../base/lib/exposition.ts';
import type { ContainerIoStats, DiskStats, TrafficStats } from '../../cri/runtime.ts';
import type { MeasuredContainer } from '../stats/provider.ts';

export type ContainerWithIo = MeasuredContainer & { io?: ContainerIoStats | undefined };

const trafficCounters: [name: string, help: string, field: keyof TrafficStats][] = [
  ['bytes', 'Bytes', 'bytes'],
  ['errors', 'Errors', 'errors'],
  ['packets_dropped', 'Dropped packets', 'dropped'],
  ['packets', 'Packets', 'packets'],
];

const diskCounters: [name: string, help: string, field: Exclude<keyof DiskStats, 'device'>][] = [
  ['reads_bytes', 'Bytes read from the device.', 'readBytes'],
  ['reads', 'Completed reads.', 'reads'],
  ['writes_bytes', 'Bytes written to the device.', 'writtenBytes'],
  ['writes', 'Completed writes.', 'writes'],
];

/** A pod's containers share one network namespace. As upstream, its series are those of the sandbox. */
export function networkFamilies(containers: readonly ContainerWithIo[]): string[] {
  const measured = containers.filter(({ io }) => io?.interfaces.length);
  const onePerSandbox = new Map(measured.map((container) => [container.status.podSandboxId, container]));
  const interfaces = [...onePerSandbox].flatMap(([sandboxId, { namespace, pod, io }]) =>
    (io?.interfaces ?? []).map((stats) => ({
      labels: { container: '', image: 'pause', interface: stats.name, name: sandboxId, namespace, pod },
      stats,
    })),
  );
  return (['receive', 'transmit'] as const).flatMap((direction) =>
    trafficCounters.map(([name, help, field]) =>
      formatFamily(
        { name: `container_network_${direction}_${name}_total`, type: 'counter', help: `${help} on ${direction}.` },
        interfaces.map(({ labels, stats }) => [labels, stats[direction][field]]),
      ),
    ),
  );
}

export function diskFamilies(
  containers: readonly ContainerWithIo[],
  labelsOf: (container: ContainerWithIo) => Labels,
): string[] {
  return diskCounters.map(([name, help, field]) =>
    formatFamily(
      { name: `container_fs_${name}_total`, type: 'counter', help },
      containers.flatMap((container) =>
        (container.io?.disks ?? []).map(
          (disk): Sample => [{ ...labelsOf(container), device: disk.device }, disk[field]],
        ),
      ),
    ),
  );
}
