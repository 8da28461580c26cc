// What a command works on: arguments (TYPE, TYPE NAME, TYPE/NAME, TYPE,TYPE, all), files, selectors. The grammar and
// the messages are those of cli-runtime's resource.Builder.

import { CliError } from '../../../base/command/errors.ts';
import { array, bool, type FlagSpec, type Flags, text } from '../../../base/command/flags.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { parseSelector, selectorMatches } from '../../../kubernetes/api/selection/labels.ts';
import { isNotFound, isReason, StatusError } from '../cli/errors.ts';
import type { Kube } from '../kube.ts';
import { groupVersion, type KubeObject, type ListObject } from '../object.ts';
import { apiVersionOf, collectionPathOf, pathOf, type Resource } from '../rest/discovery.ts';
import { kustomized, readObjects } from './files.ts';

const defaultChunkSize = 500;

/** One object, or a whole collection when `name` is undefined. */
export interface Target {
  resource: Resource;
  namespace: string;
  name: string | undefined;
  /** The manifest, for targets from files. */
  object?: KubeObject;
  source?: string;
}

/** A live object. */
export interface Info {
  resource: Resource;
  namespace: string;
  name: string;
  object: KubeObject;
  source?: string;
}

export const fileFlags = (verb: string): FlagSpec[] => [
  array('filename', `Filename, folder or - to use to ${verb}`, { short: 'f' }),
  bool('recursive', 'Process the folder used in -f, --filename recursively.', { short: 'R' }),
  text('kustomize', 'Process a kustomization folder', { short: 'k' }),
];
/** Adapts a flag for commands in which --recursive defaults to true. */
export const recursively = (spec: FlagSpec): FlagSpec =>
  spec.name === 'recursive' ? { ...spec, default: 'true' } : spec;
export const selectorFlag = text(
  'selector',
  "Selector (label query) to filter on, supports '=', '==', '!=', 'in', 'notin'.",
  {
    short: 'l',
  },
);
export const fieldSelectorFlag = text(
  'field-selector',
  "Selector (field query) to filter on, supports '=', '==', and '!='.",
);
export const allNamespacesFlag = bool('all-namespaces', 'Include all namespaces.', { short: 'A' });
/** The files of -f, or the kustomization of -k. */
export function filenamesOf(flags: Flags): string[] {
  const folder = flags.has('kustomize') ? flags.string('kustomize') : '';
  if (folder) {
    if (flags.list('filename').length > 0) throw new CliError('only one of -f or -k can be specified');
    return [`${kustomized}${folder}`];
  }
  return flags.list('filename').flatMap((each) => (each ? each.split(',') : []));
}
export const localFlag = bool('local', 'Modify and print the objects locally, without contacting the server.');
export const subresourceFlag = text('subresource', 'Operate on the subresource of the requested object.');

export interface BuildOptions {
  args: string[];
  filenames?: string[];
  recursive?: boolean;
  selector?: string;
  fieldSelector?: string;
  chunkSize?: number;
  all?: boolean;
  allNamespaces?: boolean;
  /** The type of a bare NAME (logs, exec: pods). */
  defaultType?: string;
  /** A type without a name fails with "resource(s) were provided, but no name was specified". */
  requireName?: boolean;
  /** Use the objects of the manifests instead of the live ones. */
  fromFiles?: boolean;
  /** --local: like `fromFiles`, but also without discovery or a default namespace. */
  local?: boolean;
}

const noResourcesMessage = `You must provide one or more resources by argument or filename.
Example resource specifications include:
   '-f rsrc.yaml'
   '--filename=rsrc.json'
   '<resource> <name>'
   '<resource>'`;

async function typesOf(kube: Kube, argument: string): Promise<Resource[]> {
  const types: Resource[] = [];
  for (const part of argument.split(',').filter((each) => each !== '')) {
    const members = await kube.discovery.category(part);
    const seen = new Set<string>();
    if (members.length > 0) {
      for (const each of members) {
        if (seen.has(`${each.group}/${each.name}`)) continue;
        seen.add(`${each.group}/${each.name}`);
        types.push(each);
      }
    } else types.push(await kube.discovery.find(part));
  }
  if (types.length === 0) throw new CliError(`the server doesn't have a resource type ""`);
  return types;
}

/** Maps a manifest's kind to its resource. */
export async function mappingFor(kube: Kube, object: KubeObject, source: string | undefined): Promise<Resource> {
  const { group, version } = groupVersion(object.apiVersion);
  const resource = await kube.discovery.forKind(group, version, object.kind);
  if (resource) return resource;
  const { name = '', namespace = '' } = object.metadata;
  throw new CliError(
    `resource mapping not found for name: ${JSON.stringify(name)} namespace: ${JSON.stringify(namespace)} from ${JSON.stringify(source ?? '')}: no matches for kind ${JSON.stringify(object.kind)} in version ${JSON.stringify(object.apiVersion)}\nensure CRDs are installed first`,
  );
}

/** Stands in for discovery under --local, where the plural appears only in messages. */
function guessResource({ apiVersion, kind, metadata }: KubeObject): Resource {
  const singular = kind.toLowerCase();
  const names = { ...groupVersion(apiVersion), kind, singular, name: `${singular}s`, shortNames: [] };
  return { ...names, namespaced: Boolean(metadata.namespace), verbs: [], categories: [], subresources: [] };
}

/** The objects in manifests, with their namespaces resolved. */
export async function targetsOfFiles(
  kube: Kube,
  filenames: string[],
  recursive = false,
  selector = '',
  local = false,
): Promise<{ targets: (Target & { object: KubeObject; source: string })[]; errors: unknown[] }> {
  const { objects, errors } = await readObjects(kube.io, filenames, recursive);
  const targets: (Target & { object: KubeObject; source: string })[] = [];
  const requirements = selector ? parseSelector(selector) : undefined;
  for (const { object, source } of (await kube.io.substituteObjects?.(objects, errors)) ?? objects) {
    if (requirements && !selectorMatches(requirements, object.metadata.labels)) continue;
    try {
      const resource = local ? guessResource(object) : await mappingFor(kube, object, source);
      const { namespace, name } = object.metadata;
      if (resource.namespaced && kube.namespaceGiven && namespace && namespace !== kube.namespace) {
        throw new CliError(
          `the namespace from the provided object ${JSON.stringify(namespace)} does not match the namespace ${JSON.stringify(kube.namespace)}. You must pass '--namespace=${namespace}' to perform this operation.`,
        );
      }
      if (resource.namespaced && !namespace) object.metadata.namespace = kube.namespace;
      targets.push({
        resource,
        namespace: resource.namespaced ? namespace || kube.namespace : '',
        // An undefined name would select the whole collection.
        name: name ?? '',
        object,
        source,
      });
    } catch (error) {
      errors.push(error);
    }
  }
  return { targets, errors };
}

/** Resolves arguments and files to targets, asking discovery but reading no objects. */
export async function resolveTargets(
  kube: Kube,
  options: BuildOptions,
): Promise<{ targets: Target[]; errors: unknown[] }> {
  const { args } = options;
  const filenames = options.filenames ?? [];
  if (filenames.length > 0) {
    if (args.length > 0) {
      throw new CliError(
        args.some((arg) => arg.includes('/'))
          ? 'resource/name arguments cannot be provided when a path is specified'
          : 'when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well',
      );
    }
    return await targetsOfFiles(kube, filenames, options.recursive, options.selector, options.local);
  }
  if (args.length === 0) throw new CliError(noResourcesMessage);
  const namespaceOf = (resource: Resource) => (resource.namespaced && !options.allNamespaces ? kube.namespace : '');
  const selecting = Boolean(options.selector?.trim() || options.fieldSelector?.trim());

  if (args.some((arg) => arg.includes('/'))) {
    const argWithoutSlash = args.find((arg) => !arg.includes('/'));
    if (argWithoutSlash !== undefined) {
      throw new CliError(
        `there is no need to specify a resource type as a separate argument when passing arguments in resource/name form (e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get resource resource/<resource_name>'`,
      );
    }
    if (options.all || selecting)
      throw new CliError('selectors and the all flag cannot be used when passing resource/name arguments');
    const targets: Target[] = [];
    for (const arg of args) {
      const parts = arg.split('/');
      if (parts.length > 2) throw new CliError('arguments in resource/name form may not have more than one slash');
      const [type, name] = parts as [string, string];
      if (!type || !name) {
        throw new CliError(`arguments in resource/name form must have a single resource and name`);
      }
      const resource = await kube.discovery.find(type);
      if (options.allNamespaces) throw new CliError('a resource cannot be retrieved by name across all namespaces');
      targets.push({ resource, namespace: namespaceOf(resource), name });
    }
    return { targets, errors: [] };
  }

  if (options.defaultType) {
    const resource = await kube.discovery.find(options.defaultType);
    return { targets: args.map((name) => ({ resource, namespace: namespaceOf(resource), name })), errors: [] };
  }
  const types = await typesOf(kube, args[0]!);
  const names = args.slice(1);
  if (names.length > 0) {
    if (selecting || options.all) throw new CliError(nameWithSelector(options));
    if (options.allNamespaces) throw new CliError('a resource cannot be retrieved by name across all namespaces');
    return {
      targets: types.flatMap((resource) => names.map((name) => ({ resource, namespace: namespaceOf(resource), name }))),
      errors: [],
    };
  }
  if (options.requireName && !selecting && !options.all) {
    throw new CliError('resource(s) were provided, but no name was specified');
  }
  return {
    targets: types.map((resource) => ({ resource, namespace: namespaceOf(resource), name: undefined })),
    errors: [],
  };
}

const nameWithSelector = (options: BuildOptions): string =>
  options.all && !options.selector
    ? "setting 'all' parameter but found a non empty selector. "
    : 'name cannot be provided when a selector is specified';

/** Lists a collection, page by page as kubectl does. */
export async function listAll(
  kube: Kube,
  resource: Resource,
  namespace: string,
  query: { selector?: string | undefined; fieldSelector?: string | undefined; chunkSize?: number } = {},
): Promise<ListObject> {
  let result: ListObject | undefined;
  let next = '';
  do {
    const page: ListObject = await withListContext(resource, query, () =>
      kube.client.json<ListObject>(collectionPathOf(resource, namespace), {
        query: {
          labelSelector: query.selector,
          fieldSelector: query.fieldSelector,
          // A chunk size of 0 turns paging off.
          limit: (query.chunkSize ?? defaultChunkSize) || undefined,
          continue: next,
        },
      }),
    );
    page.items ??= [];
    if (result) result.items.push(...page.items);
    else result = page;
    next = page.metadata?.continue ?? '';
  } while (next);
  const apiVersion = apiVersionOf(resource);
  for (const item of result.items) {
    item.apiVersion ??= apiVersion;
    item.kind ??= resource.kind;
  }
  return result;
}

/** Adds the resource and selectors to the error of a rejected list. */
export async function withListContext<T>(
  resource: Resource,
  query: { selector?: string | undefined; fieldSelector?: string | undefined },
  list: () => Promise<T>,
): Promise<T> {
  try {
    return await list();
  } catch (error) {
    if (!isReason(error, 'BadRequest') && !isNotFound(error)) throw error;
    const what = JSON.stringify(`${resource.group}/${resource.version}, Resource=${resource.name}`);
    const { selector = '', fieldSelector = '' } = query;
    const description =
      selector || fieldSelector
        ? `Unable to find ${what} that match label selector ${JSON.stringify(selector)}, field selector ${JSON.stringify(fieldSelector)}`
        : `Unable to list ${what}`;
    throw new StatusError({ ...error.status, message: `${description}: ${error.status.message ?? ''}` });
  }
}

/** The error to report for a failed read: if the object's namespace is missing too, that is the cause. */
export async function readError(kube: Kube, { namespace, name }: Target, error: unknown): Promise<unknown> {
  if (!isNotFound(error) || !name || !namespace || namespace === 'default') return error;
  const cause = await kube.client.json(apiPath`/api/v1/namespaces/${namespace}`).catch((cause: unknown) => cause);
  return isNotFound(cause) ? cause : error;
}

/** Reads every object a command works on. Objects that cannot be read become errors; the rest is still returned. */
export async function fetchInfos(
  kube: Kube,
  options: BuildOptions & { ignoreNotFound?: boolean; subresource?: string },
): Promise<{ infos: Info[]; errors: unknown[] }> {
  if (options.local && !options.filenames?.length)
    throw new CliError(
      "you must specify resources by --filename when --local is set.\nExample resource specifications include:\n   '-f rsrc.yaml'\n   '--filename=rsrc.json'",
    );
  const { targets, errors } = await resolveTargets(kube, options);
  const infos: Info[] = [];
  for (const target of targets) {
    try {
      if ((options.local || options.fromFiles) && target.object) infos.push(infoOf(target, target.object));
      else if (target.name === undefined) {
        const list = await listAll(kube, target.resource, target.namespace, options);
        for (const object of list.items) infos.push(infoOf(target, object));
      } else {
        const path = pathOf(target.resource, target.namespace, target.name, options.subresource);
        const object = await kube.client.json<KubeObject>(path);
        infos.push({ ...infoOf(target, object), name: target.name });
      }
    } catch (error) {
      if (!(options.ignoreNotFound && isNotFound(error))) errors.push(await readError(kube, target, error));
    }
  }
  return { infos, errors };
}

function infoOf(target: Target, object: KubeObject): Info {
  return {
    resource: target.resource,
    namespace: target.resource.namespaced ? (object.metadata.namespace ?? target.namespace) : '',
    name: object.metadata.name ?? '',
    object,
    ...(target.source ? { source: target.source } : {}),
  };
}
