// What `kubectl apply` would do with one object, from a server-side dry run.

import { Flags } from '../../../base/command/flags.ts';
import { backgroundHeader, webhookSkipped } from '../../../kubernetes/api/endpoints/background.ts';
import type { CustomResourceDefinition } from '../../../kubernetes/api/generated/types.ts';
import { modifiedConfiguration, patchFor } from '../../kubectl/apply/client-side.ts';
import { isNotFound, type Status, StatusError } from '../../kubectl/cli/errors.ts';
import type { KubectlIo } from '../../kubectl/io.ts';
import { globalFlags, Kube } from '../../kubectl/kube.ts';
import { createKubeconfig } from '../../kubectl/kubeconfig.ts';
import type { KubeObject as KubectlObject } from '../../kubectl/object.ts';
import { createObject, patchObject } from '../../kubectl/resource/helper.ts';
import { pathOf, type Resource } from '../../kubectl/rest/discovery.ts';
import type { Manifest } from '../manifest.ts';
import type { KubeObject } from '../object.ts';
import { definesKind } from './prerequisites.ts';

/** Access to the API server. */
export type Api = Pick<KubectlIo, 'fetch' | 'clock'>;

export interface DryRun {
  /** Undefined if the cluster does not serve the kind. */
  resource?: Resource | undefined;
  live?: KubeObject | undefined;
  /** The object as it would be stored; `live` itself if kubectl would print "unchanged". */
  result?: KubeObject | undefined;
  /** Why the object would be rejected. */
  status?: Status;
  warnings: string[];
}

export interface DryRunOptions {
  /** Objects that the server treats as existing, such as a Namespace earlier in the file. */
  assumed?: readonly KubeObject[];
  /** As in `kubectl edit`, every field that the manifest lacks is removed. */
  isEdit?: boolean;
}

const options = { dryRun: 'server', fieldManager: 'kubectl-client-side-apply', validation: 'Strict' } as const;
/** Bad Request and Unprocessable Entity. */
const invalidObjectCodes = [400, 422];
/** These HTTP statuses say nothing about the object: the client is unauthorized or throttled, or the server is down. */
const noVerdictCodes = [401, 429, 502, 503, 504];
const emptyOrDotsOnly = /^\.{0,2}$/;
const slashOrPercent = /[/%]/;

/**
 * Rejects if there is no verdict, as when the API server is down. An object with `generateName` is checked as by
 * `kubectl create`.
 */
export async function dryRunApply(
  api: Api,
  manifest: Manifest['object'],
  defaultNamespace: string,
  signal?: AbortSignal,
  { assumed = [], isEdit = false }: DryRunOptions = {},
): Promise<DryRun> {
  const warnings: string[] = [];
  const reader = kubectl(api, signal, []);
  const writer = kubectl({ ...api, fetch: assuming(api, assumed) }, signal, warnings);
  const { apiVersion, kind } = manifest;
  const slash = apiVersion.indexOf('/');
  const group = slash === -1 ? '' : apiVersion.slice(0, slash);
  const version = apiVersion.slice(slash + 1);
  const crd = assumed.findLast((each) => definesKind(each, manifest));
  const resource = crd ? resourceOf(crd, version) : await reader.discovery.forKind(group, version, kind);
  const message = `no matches for kind "${kind}" in version "${apiVersion}"`;
  const notServed = { status: { code: 404, reason: 'NotFound', message }, warnings };
  if (!resource) return notServed;

  const object = { ...manifest, metadata: { ...manifest.metadata } } as KubectlObject;
  const { metadata } = object;
  if (resource.namespaced) metadata.namespace ||= defaultNamespace;
  else delete metadata.namespace;
  const { name } = metadata;
  const namespace = isPathSegment(metadata.namespace) ? metadata.namespace : defaultNamespace;

  let live: KubectlObject | undefined;
  const create = (body: KubectlObject) => createObject(writer, resource, namespace, body, options);
  const apply = async () => {
    // kubectl cannot address or annotate such an object, and the server's error names the field.
    if (!isPathSegment(name) || typeof (metadata.annotations ?? {}) !== 'object') return create(object);
    live = await reader.client.json(pathOf(resource, namespace, name)).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
      return undefined;
    });
    if (!live) return create(modifiedConfiguration(object).object);
    const original = isEdit ? modifiedConfiguration(withoutVersion(live)).object : live;
    const target = { resource, namespace, object: isEdit ? withoutVersion(object) : object, source: '' };
    try {
      const patch = await patchFor(reader, target, original);
      return patch ? await patchObject(writer, { resource, namespace, name }, patch.type, patch.body, options) : live;
    } catch (error) {
      if (error instanceof StatusError && !error.message.includes('merge key')) throw error;
      // A malformed list cannot be merged. Validating the object as a new one names the field.
      return create(object).catch((cause: unknown) => {
        throw cause instanceof StatusError && invalidObjectCodes.includes(cause.status.code ?? 0) ? cause : error;
      });
    }
  };

  try {
    const result = (await apply()) as KubeObject;
    return { resource, live: live as KubeObject | undefined, result, warnings };
  } catch (error) {
    if (!(error instanceof StatusError) || noVerdictCodes.includes(error.status.code ?? 0)) throw error;
    if (error.message.endsWith(webhookSkipped)) return { resource, warnings: [error.message] };
    const isKindNotFound = isNotFound(error) && !error.status.details?.name;
    if (isKindNotFound) {
      reader.discovery.invalidate();
      return notServed;
    }
    return { resource, live: live as KubeObject | undefined, status: error.status, warnings };
  }
}

export const servedResources = (api: Api): Promise<Resource[]> => kubectl(api, undefined, []).discovery.resources();

function resourceOf(crd: KubeObject, version: string): Resource {
  const { group, names, scope } = (crd as unknown as CustomResourceDefinition).spec;
  const unused = { singular: '', shortNames: [], verbs: [], categories: [], subresources: [] };
  return { ...unused, group, version, kind: names.kind, name: names.plural, namespaced: scope === 'Namespaced' };
}

function withoutVersion({ metadata: { resourceVersion: _, ...metadata }, ...rest }: KubectlObject): KubectlObject {
  return { ...rest, metadata };
}

const isPathSegment = (name: unknown): name is string =>
  typeof name === 'string' && !emptyOrDotsOnly.test(name) && !slashOrPercent.test(name);

/** A fetch that tells the server to treat the `assumed` objects as existing. */
function assuming({ fetch }: Api, assumed: readonly KubeObject[]): Api['fetch'] {
  if (assumed.length === 0) return fetch;
  return (path, init) => {
    const headers = new Headers(init?.headers);
    headers.set(backgroundHeader, encodeURIComponent(JSON.stringify(assumed)));
    return fetch(path, { ...init, headers });
  };
}

function kubectl({ fetch, clock }: Api, signal: AbortSignal | undefined, warnings: string[]): Kube {
  return new Kube(
    {
      fetch,
      signal,
      stdout: () => {},
      stderr: (line) => warnings.push(String(line).replace(/^Warning: |\n$/g, '')),
      files: { read: async () => undefined, list: async () => undefined },
      clock,
      config: createKubeconfig(),
    },
    new Flags(globalFlags),
  );
}
