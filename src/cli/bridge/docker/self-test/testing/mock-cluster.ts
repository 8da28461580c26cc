// A mock API server for the self-test, with two nodes. By default the test pod starts, and its probes pass.

import type { Cluster } from '../../../../../cluster/cluster.ts';
import type { Pod } from '../../../../../kubernetes/api/generated/types.ts';
import { diskDriver } from '../../../../../kubernetes/client/index.ts';
import type { Probe } from '../objects.ts';

export interface MockCluster {
  /** Replaces what lists and watches return, by resource. "coredns" is the pods of CoreDNS. */
  objects?: Record<string, object[]>;
  podStatus?: object;
  dnsReplicas?: number;
  /** The error of a probe's attempts, if they fail. */
  probeError?(probe: Probe): string | undefined;
  /** Runs before an object is created. It may change it, or respond in place of the API server. */
  admit?(resource: string, object: Pod): Promise<Response> | undefined;
}

export const mockNamespace = 'kube-self-test-abcde';
export const mockTime = '2027-01-01T12:00:00Z';

export const mockNode = (name: string, address: string, status = 'True') => ({
  metadata: { name },
  status: { conditions: [{ type: 'Ready', status }], addresses: [{ type: 'InternalIP', address }] },
});

export const waiting = (reason: string, message?: string) => ({
  phase: 'Pending',
  containerStatuses: [{ state: { waiting: { reason, message } } }],
});

export const mockEvent = (kind: string, reason: string, message: string, more: object = {}) => ({
  metadata: { name: reason },
  involvedObject: { kind, name: 'node-1' },
  lastTimestamp: mockTime,
  reason,
  message,
  ...more,
});

/** Like a watch, it stays open. */
function jsonLines(values: object[]): Response {
  const bytes = Buffer.from(values.map((value) => `${JSON.stringify(value)}\n`).join(''));
  return new Response(new ReadableStream({ start: (controller) => controller.enqueue(bytes) }));
}

export function mockCluster(options: MockCluster): Pick<Cluster, 'fetch'> & { createdPod(): Pod | undefined } {
  const { podStatus = { phase: 'Running' }, dnsReplicas = 2, probeError, admit } = options;
  const standard = { provisioner: diskDriver, reclaimPolicy: 'Delete', volumeBindingMode: 'Immediate' };
  const objects: Record<string, object[]> = {
    nodes: [mockNode('node-1', '172.18.0.2'), mockNode('node-2', '172.18.0.3')],
    storageclasses: [{ metadata: { name: 'standard' }, ...standard }],
    persistentvolumeclaims: [{ metadata: {}, status: { phase: 'Bound' } }],
    serviceaccounts: [{ metadata: { name: 'default' } }],
    pods: [{ metadata: {}, status: { startTime: mockTime, ...podStatus } }],
    coredns: [{ metadata: {}, status: { containerStatuses: [{ ready: true }] } }],
    ...options.objects,
  };
  let pod: Pod | undefined;

  function log(): Response {
    const words = pod?.spec.containers[0]?.command?.slice(4) ?? [];
    const probes = words.flatMap((check, i) => (i % 2 === 0 ? [{ check, target: words[i + 1] } as Probe] : []));
    return jsonLines(probes.map((probe) => ({ ...probe, error: probeError?.(probe) ?? '' })));
  }

  function create(resource: string, object: Pod): Response {
    if (resource === 'pods') pod = object;
    if (resource === 'services') Object.assign(object.spec, { clusterIP: '10.96.0.5' });
    return Response.json({
      ...object,
      metadata: { ...object.metadata, name: object.metadata.name ?? mockNamespace, creationTimestamp: mockTime },
    });
  }

  async function fetch(path: string, { method, body }: RequestInit = {}): Promise<Response> {
    const { pathname, searchParams } = new URL(path, 'http://api');
    const resource = pathname.split('/').at(-1) ?? '';
    if (method === 'POST') {
      const object = JSON.parse(String(body));
      return admit?.(resource, object) ?? create(resource, object);
    }
    if (resource === 'log') return log();
    if (resource === 'coredns') return Response.json({ spec: { replicas: dnsReplicas } });
    const kind = /involvedObject.kind=(\w+)/.exec(searchParams.get('fieldSelector') ?? '')?.[1] ?? 'Node';
    const items = (objects[pathname.includes('kube-system') ? 'coredns' : resource] ?? []).filter(
      (item) => resource !== 'events' || (item as ReturnType<typeof mockEvent>).involvedObject.kind === kind,
    );
    if (!searchParams.has('watch')) return Response.json({ items });
    return jsonLines(items.map((object) => ({ type: 'ADDED', object })));
  }
  return { fetch, createdPod: () => pod };
}
