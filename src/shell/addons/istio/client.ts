// Requests that several commands make, with the user's credentials.

import { proxyAdmin } from '../../../addons/istio/api/admin.ts';
import { istioNamespace, proxyTypeOf } from '../../../addons/istio/api/index.ts';
import { timeoutSignal } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { readSnapshot } from '../../../explain/addons/istio/snapshot.ts';
import type { ClusterReader } from '../../../explain/cluster-reader.ts';
import { createClusterReader } from '../../../explain/create-reader.ts';
import type { ConfigMap, Pod } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { isNotFound } from '../../../tools/kubectl/cli/errors.ts';
import type { Kube } from '../../../tools/kubectl/kube.ts';
import type { Info } from '../../../tools/kubectl/resource/builder.ts';
import { podsOfWorkload } from '../../../tools/kubectl/resource/pods.ts';
import { pathOf } from '../../../tools/kubectl/rest/discovery.ts';

export const apiFetch =
  (kube: Kube) =>
  async (path: string, init: RequestInit = {}): Promise<Response> => {
    const headers = new Headers(init.headers);
    for (const [name, value] of Object.entries(await kube.credentials())) headers.set(name, value);
    return kube.io.fetch(path, { ...init, headers, signal: init.signal ?? kube.signal });
  };

/** A key of one of istiod's ConfigMaps. Throws if the mesh is not installed. */
export async function readSetting(kube: Kube, { name, key }: { name: string; key: string }): Promise<string> {
  try {
    const { data } = await kube.client.json<ConfigMap>(
      apiPath`/api/v1/namespaces/${istioNamespace}/configmaps/${name}`,
    );
    return data?.[key] ?? '';
  } catch (error) {
    if (!isNotFound(error)) throw error;
    throw new Error(
      `could not read valid configmap "${name}" from namespace "${istioNamespace}". To install Istio, run: istioctl install --set profile=demo -y`,
    );
  }
}

const targetPattern = /^(?:(?<type>[^/]+)\/)?(?<name>\w[^/]*?)(?:\.(?<namespace>[^./]+))?$/;

/** Reads the object that "[TYPE/]NAME[.NAMESPACE]" names. */
export async function getObject(kube: Kube, target: string): Promise<Info> {
  const { type = 'pods', name, namespace = kube.namespace } = targetPattern.exec(target)?.groups ?? {};
  if (!name) throw new Error(`invalid name ${JSON.stringify(target)}: expected [TYPE/]NAME[.NAMESPACE]`);
  const resource = await kube.discovery.find(type);
  return { resource, namespace, name, object: await kube.client.json(pathOf(resource, namespace, name)) };
}

/** A pod, or the healthiest pod of a workload. */
export async function getPod(kube: Kube, target: string): Promise<Pod> {
  const info = await getObject(kube, target);
  const [pod] = info.resource.kind === 'Pod' ? [info.object as unknown as Pod] : await podsOfWorkload(kube, info);
  if (!pod) throw new Error(`no pods found for "${target}"`);
  return pod;
}

export const proxyId = ({ name, namespace }: { name: string; namespace?: string }): string => `${name}.${namespace}`;

const adminTimeoutMs = 30_000;

/** The body of a response from the admin port of a pod's proxy. */
export async function callProxy(kube: Kube, pod: Pod, path: string, method = 'GET'): Promise<string> {
  const { signal, cancel } = timeoutSignal(kube.io.clock, adminTimeoutMs, kube.signal);
  try {
    if (!proxyTypeOf(pod)) throw new Error('the pod has no istio-proxy container');
    const response = await proxyAdmin(apiFetch(kube), pod.metadata, path, { method, signal });
    const body = await response.text();
    if (!response.ok) throw new Error(body.trim());
    return body;
  } catch (error) {
    throw new Error(`failed to execute command on ${proxyId(pod.metadata)} sidecar: ${messageOf(error)}`);
  } finally {
    cancel();
  }
}

export const clusterReader = (kube: Kube): ClusterReader =>
  createClusterReader({ fetch: apiFetch(kube), now: kube.io.clock.now() });

/** Throws if a kind cannot be read, because its objects would be reported as missing. */
export async function completeSnapshot(reader: ClusterReader) {
  const snapshot = await readSnapshot(reader);
  if (reader.unread?.size)
    throw new Error(
      `could not list ${[...reader.unread].sort().join(', ')}. Check the API server and your permissions`,
    );
  return snapshot;
}
