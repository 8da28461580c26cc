// The fake cluster's API server: get, list, watch, write and delete on objects in memory, without validation.

import type { TraceRecord } from '../../base/env/trace.ts';

// biome-ignore lint/suspicious/noExplicitAny: objects of any kind pass through here
export type Any = any;

/** The step that caused a write. */
export interface Writer {
  component: string;
  spanId: string;
}

interface Listener {
  onCommitted(record: TraceRecord): void;
  /** A client has written an object over HTTP. */
  onApplied(resource: string, object: Any): void;
}

const kindsOf: Record<string, [string, string]> = {
  namespaces: ['v1', 'Namespace'],
  nodes: ['v1', 'Node'],
  pods: ['v1', 'Pod'],
  services: ['v1', 'Service'],
  events: ['v1', 'Event'],
  configmaps: ['v1', 'ConfigMap'],
  deployments: ['apps/v1', 'Deployment'],
  replicasets: ['apps/v1', 'ReplicaSet'],
  leases: ['coordination.k8s.io/v1', 'Lease'],
  endpointslices: ['discovery.k8s.io/v1', 'EndpointSlice'],
  statefulsets: ['apps/v1', 'StatefulSet'],
  daemonsets: ['apps/v1', 'DaemonSet'],
  jobs: ['batch/v1', 'Job'],
  cronjobs: ['batch/v1', 'CronJob'],
  replicationcontrollers: ['v1', 'ReplicationController'],
  horizontalpodautoscalers: ['autoscaling/v2', 'HorizontalPodAutoscaler'],
  poddisruptionbudgets: ['policy/v1', 'PodDisruptionBudget'],
  ingresses: ['networking.k8s.io/v1', 'Ingress'],
  networkpolicies: ['networking.k8s.io/v1', 'NetworkPolicy'],
  persistentvolumeclaims: ['v1', 'PersistentVolumeClaim'],
  persistentvolumes: ['v1', 'PersistentVolume'],
  secrets: ['v1', 'Secret'],
};

export class FakeApiServer {
  readonly objects = new Map<string, Any>();
  readonly #watchers = new Set<{ resource: string; push: (line: string) => void }>();
  readonly #listener: Listener;
  revision = 100;

  constructor(listener: Listener) {
    this.#listener = listener;
  }

  /** Stores an object and notifies watchers. Returns it as stored. */
  put(resource: string, object: Any, by?: Writer): Any {
    const [apiVersion, kind] = kindsOf[resource] as [string, string];
    const key = `${resource}/${object.metadata.namespace ?? ''}/${object.metadata.name}`;
    const before = this.objects.get(key);
    const resourceVersion = String(++this.revision);
    const stored = {
      apiVersion,
      kind,
      ...object,
      metadata: {
        uid: before?.metadata.uid ?? `uid-${resourceVersion}`,
        creationTimestamp: before?.metadata.creationTimestamp ?? new Date().toISOString(),
        ...object.metadata,
        resourceVersion,
      },
    };
    this.objects.set(key, stored);
    this.#notify(resource, before ? 'MODIFIED' : 'ADDED', stored);
    const { name, namespace, uid } = stored.metadata;
    const verb = before ? 'update' : 'create';
    this.#listener.onCommitted({
      gate: 'committed',
      subject: { kind, name, uid, resourceVersion, ...(namespace ? { namespace } : {}) },
      intents: [{ type: 'write', verb }],
      detail: { user: '', verb },
      ...(by ? { parentSpanId: by.spanId } : {}),
    });
    return stored;
  }

  remove(resource: string, namespace: string, name: string): boolean {
    const key = `${resource}/${namespace}/${name}`;
    const object = this.objects.get(key);
    if (!object) return false;
    this.objects.delete(key);
    this.#notify(resource, 'DELETED', object);
    return true;
  }

  #notify(resource: string, type: string, object: Any): void {
    for (const watcher of this.#watchers)
      if (watcher.resource === resource) watcher.push(`${JSON.stringify({ type, object })}\n`);
  }

  respond(path: string, init: RequestInit): Response {
    const url = new URL(path, 'http://cluster');
    const match =
      /^\/(?:api|apis\/[^/]+)\/v[12](?:\/namespaces\/([^/]+)(?=\/))?\/([a-z]+)(?:\/([^/]+))?(?:\/(.+))?$/.exec(
        url.pathname,
      );
    if (!match) return status(404, 'NotFound', 'the server could not find the requested resource');
    const [, namespace, resource = '', name, rest] = match;
    const method = init.method ?? 'GET';
    if (rest?.startsWith('proxy'))
      return new Response('<!doctype html><title>Welcome</title><h1>Welcome aboard</h1><p>Served by a pod.</p>', {
        headers: { 'content-type': 'text/html' },
      });
    if (rest === 'log') return new Response('starting\nlistening on :80\n');
    if (!kindsOf[resource]) return status(404, 'NotFound', 'the server could not find the requested resource');
    const key = `${resource}/${namespace ?? ''}/${name}`;
    if (method === 'GET' && name) {
      const found = this.objects.get(key);
      return found ? Response.json(found) : status(404, 'NotFound', `${resource} "${name}" not found`);
    }
    if (method === 'GET') {
      if (url.searchParams.has('watch'))
        return this.#watch(resource, Number(url.searchParams.get('resourceVersion')), init.signal ?? undefined);
      const items = [...this.objects].filter(
        ([at]) => at.startsWith(`${resource}/`) && (!namespace || at.startsWith(`${resource}/${namespace}/`)),
      );
      return Response.json({
        items: items.map(([, item]) => item),
        metadata: { resourceVersion: String(this.revision) },
      });
    }
    if (method === 'DELETE')
      return this.remove(resource, namespace ?? '', name ?? '')
        ? Response.json({})
        : status(404, 'NotFound', 'not found');
    const body = JSON.parse(String(init.body)) as Any;
    const stored = this.put(resource, { ...body, metadata: { ...body.metadata, ...(namespace ? { namespace } : {}) } });
    this.#listener.onApplied(resource, stored);
    return Response.json(stored, { status: 201 });
  }

  /** First replays the changes after `since`, except for deleted objects. */
  #watch(resource: string, since: number, signal: AbortSignal | undefined): Response {
    const encoder = new TextEncoder();
    let watcher: { resource: string; push: (line: string) => void };
    const body = new ReadableStream<Uint8Array>({
      start: (controller) => {
        watcher = { resource, push: (line) => controller.enqueue(encoder.encode(line)) };
        this.#watchers.add(watcher);
        for (const [key, object] of this.objects)
          if (key.startsWith(`${resource}/`) && since > 0 && Number(object.metadata.resourceVersion) > since)
            watcher.push(`${JSON.stringify({ type: 'ADDED', object })}\n`);
        signal?.addEventListener('abort', () => this.#watchers.delete(watcher));
      },
      cancel: () => {
        this.#watchers.delete(watcher);
      },
    });
    return new Response(body);
  }
}

function status(code: number, reason: string, message: string): Response {
  return Response.json(
    { kind: 'Status', apiVersion: 'v1', status: 'Failure', message, reason, code },
    { status: code },
  );
}
