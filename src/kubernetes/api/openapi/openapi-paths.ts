// The paths of one resource in OpenAPI v3 with their operations and parameters, subresources included
// (apiserver/pkg/endpoints/installer.go).
//
// Invariants: operation ids, actions, kinds and parameters are upstream's; parameters common to all operations are
// declared on the path.

import { compareStrings } from '../../../base/lib/compare-strings.ts';
import type { Resource } from '../resources.ts';

export type JsonSchema = Record<string, unknown>;

export interface PathResource extends Omit<Resource, 'singular' | 'shortNames' | 'categories' | 'type'> {
  /** Omits protobuf, strategic merge patch and the deprecated watch paths. */
  readonly custom?: boolean;
}

/** The schema name of the resource's object or list type, or of a shared type ("Status", "Scale"). */
export type NameOf = (type: string) => string;

interface Parameter {
  name: string;
  in: 'query' | 'path';
  description: string;
  required?: true;
  schema: { type: string; uniqueItems: true };
}

function query(name: string, description: string, type: 'string' | 'integer' | 'boolean' = 'string'): Parameter {
  return { name, in: 'query', description, schema: { type, uniqueItems: true } };
}
const inPath = (name: string, description: string): Parameter => ({
  name,
  in: 'path',
  description,
  required: true,
  schema: { type: 'string', uniqueItems: true },
});

const pretty = query('pretty', 'Whether to pretty-print the response.');
const dryRun = query('dryRun', 'All: process the request without persisting it.');
const writing = [
  dryRun,
  query('fieldManager', 'The name of the field manager that makes this change.'),
  query('fieldValidation', 'Ignore, Warn or Strict: what to do with unknown or repeated fields.'),
];
const patching = [...writing, query('force', 'Take fields from other managers (apply only).', 'boolean')];
const watching = [
  query('allowWatchBookmarks', 'Whether a watch may receive BOOKMARK events.', 'boolean'),
  query('watch', 'Changes are sent as they happen.', 'boolean'),
];
const listing = [
  query('continue', 'The continue token from the previous page.'),
  query('fieldSelector', 'A field selector that filters the objects.'),
  query('labelSelector', 'A label selector that filters the objects.'),
  query('limit', 'The maximum number of objects per page.', 'integer'),
  query('resourceVersion', 'As of when.'),
  query('resourceVersionMatch', 'Exact or NotOlderThan: what resourceVersion means.'),
  query('sendInitialEvents', 'Whether a watch begins with events for the existing objects.', 'boolean'),
  query('timeoutSeconds', 'The timeout of the call, in seconds.', 'integer'),
];
const deleting = [
  dryRun,
  query('gracePeriodSeconds', 'The termination grace period, in seconds.', 'integer'),
  query(
    'ignoreStoreReadErrorWithClusterBreakingPotential',
    'Delete the object even if it cannot be read from storage.',
    'boolean',
  ),
  query('orphanDependents', 'Whether dependents are orphaned; see propagationPolicy.', 'boolean'),
  query('propagationPolicy', 'Orphan, Background or Foreground: how dependents are garbage collected.'),
];
const container = query('container', 'Which container; needed where there are several.');
const streams = [
  container,
  query('stderr', 'Whether to stream stderr.', 'boolean'),
  query('stdin', 'Whether to stream stdin.', 'boolean'),
  query('stdout', 'Whether to stream stdout.', 'boolean'),
  query('tty', 'Whether to allocate a TTY.', 'boolean'),
];
const path = query('path', 'The URL path to request.');
/** The query parameters of subresources, by options kind. */
const options: Record<string, Parameter[]> = {
  PodAttachOptions: streams,
  PodExecOptions: [...streams, query('command', 'The command to run, one parameter for each argument.')],
  PodPortForwardOptions: [query('ports', 'The ports to forward.', 'integer')],
  PodProxyOptions: [path],
  ServiceProxyOptions: [path],
  NodeProxyOptions: [path],
};
const logOptions = [
  container,
  query('follow', 'Whether lines are sent as they are written.', 'boolean'),
  query('insecureSkipTLSVerifyBackend', "Whether to skip verifying the kubelet's certificate.", 'boolean'),
  query('limitBytes', 'The maximum number of bytes to return.', 'integer'),
  query('previous', 'The log of the container before its last restart.', 'boolean'),
  query('sinceSeconds', 'Only lines newer than this many seconds.', 'integer'),
  query('stream', 'All, Stdout or Stderr.'),
  query('tailLines', 'The number of most recent lines to return.', 'integer'),
  query('timestamps', 'Whether each line begins with a timestamp.', 'boolean'),
];

const title = (text: string) => text.slice(0, 1).toUpperCase() + text.slice(1).toLowerCase();
const wordStart = /(?:^|[^a-zA-Z0-9_]+)([a-zA-Z0-9_])/g;
/** "rbac.authorization" -> "RbacAuthorization" */
const identifier = (text: string) => text.replace(wordStart, (_, first) => first.toUpperCase());

type Verb =
  'read' | 'list' | 'create' | 'replace' | 'patch' | 'delete' | 'deletecollection' | 'watch' | 'watchlist' | 'connect';
const actionNames: Partial<Record<Verb, string>> = { read: 'get', create: 'post', replace: 'put' };
const operationIdVerbs: Partial<Record<Verb, string>> = { watchlist: 'watch', deletecollection: 'delete' };
const methods: Record<Exclude<Verb, 'connect'>, string> = {
  read: 'get',
  list: 'get',
  create: 'post',
  replace: 'put',
  patch: 'patch',
  delete: 'delete',
  deletecollection: 'delete',
  watch: 'get',
  watchlist: 'get',
};

const json = ['application/json', 'application/yaml'];
const protobuf = 'application/vnd.kubernetes.protobuf';
const streamed = (types: readonly string[]) => [
  ...types,
  ...types.filter((type) => !type.endsWith('yaml')).map((type) => `${type};stream=watch`),
];
const anyMediaType = ['*/*'];
const patchTypes = [
  'application/apply-patch+yaml',
  'application/json-patch+json',
  'application/merge-patch+json',
  'application/strategic-merge-patch+json',
];

interface OperationSpec {
  verb: Verb;
  /** The operation ID's suffix, after verb, group and version. */
  id: string;
  summary: string;
  parameters: readonly Parameter[];
  responseType: string;
  requestType?: string;
  gvk: { group: string; version: string; kind: string };
}

/** All paths of a resource. */
export function pathsOf(resource: PathResource, nameOf: NameOf): Record<string, JsonSchema> {
  const { group, version, kind, plural, namespaced, verbs, custom } = resource;
  const groupId = identifier((group || 'core').replace(/\.k8s\.io$/, ''));
  const groupTag = groupId.replace(/^./, (first) => first.toLowerCase());
  const tag = `${groupTag}_${version}`;
  const groupVersionId = groupId + identifier(version);
  const types = custom ? json : [...json, protobuf];
  const reference = (type: string) => (type === 'string' ? { type } : { $ref: `#/components/schemas/${nameOf(type)}` });
  const content = (media: readonly string[], type: string) =>
    Object.fromEntries(media.map((each) => [each, { schema: reference(type) }]));

  function responseMedia(verb: Verb, responseType: string): string[] {
    if (verb === 'connect') return anyMediaType;
    if (verb === 'list' || verb === 'watch' || verb === 'watchlist') return streamed(types);
    return responseType === 'string' ? ['text/plain', ...types] : types;
  }

  function requestBody(verb: Verb, requestType: string): JsonSchema {
    const supportedPatches = custom ? patchTypes.filter((type) => !type.includes('strategic')) : patchTypes;
    const body = { content: content(verb === 'patch' ? supportedPatches : anyMediaType, requestType) };
    return requestType === 'DeleteOptions' ? body : { ...body, required: true };
  }

  function operation({ verb, id, summary, parameters, responseType, requestType, gvk }: OperationSpec): JsonSchema {
    const idVerb = operationIdVerbs[verb] ?? verb;
    const idNoun = verb === 'deletecollection' ? `Collection${id}` : id;
    const media = responseMedia(verb, responseType);
    const response = (description: string) => ({ description, content: content(media, responseType) });
    const responses: JsonSchema = { '200': response('OK'), '401': { description: 'Unauthorized' } };
    if (verb === 'create' || verb === 'replace' || verb === 'patch') responses['201'] = response('Created');
    if (verb === 'create' || verb === 'delete') responses['202'] = response('Accepted');
    return {
      tags: [tag],
      description: summary,
      operationId: idVerb + groupVersionId + idNoun,
      ...(parameters.length > 0 && { parameters: [...parameters].sort(byName) }),
      ...(requestType && { requestBody: requestBody(verb, requestType) }),
      responses,
      'x-kubernetes-action': actionNames[verb] ?? verb,
      'x-kubernetes-group-version-kind': gvk,
    };
  }

  const out: Record<string, JsonSchema> = {};
  function addPath(
    at: string,
    commonParameters: readonly Parameter[],
    operations: readonly [method: string, JsonSchema][],
  ): void {
    if (operations.length > 0) {
      out[at] = { ...Object.fromEntries(operations), parameters: [...commonParameters].sort(byName) };
    }
  }
  /** A path with one operation declares all parameters itself. */
  function addSpecs(at: string, commonParameters: readonly Parameter[], specs: readonly OperationSpec[]): void {
    const shared = specs.length === 1 ? (specs[0]?.parameters ?? []) : [];
    const operations = specs.map((each): [string, JsonSchema] => [
      methods[each.verb as 'list'],
      operation(specs.length === 1 ? { ...each, parameters: [] } : each),
    ]);
    addPath(at, [...commonParameters, ...shared], operations);
  }

  const root = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
  const inNamespace = namespaced ? '/namespaces/{namespace}' : '';
  const collection = `${inNamespace}/${plural}`;
  const scope = namespaced ? [inPath('namespace', 'The namespace of the objects.')] : [];
  const objectParameters = [...scope, inPath('name', `The name of the ${kind}.`)];
  const ownGvk = { group, version, kind };
  const noun = `${namespaced ? 'Namespaced' : ''}${kind}`;
  const list = (id: string): OperationSpec => ({
    verb: 'list',
    id,
    summary: `Lists objects of kind ${kind}, or watches them.`,
    parameters: [...listing, ...watching],
    responseType: `${kind}List`,
    gvk: ownGvk,
  });
  const watchOf = (verb: 'watch' | 'watchlist', id: string): OperationSpec => ({
    ...list(id),
    verb,
    summary: `Watches objects of kind ${kind}: deprecated in favour of watch=true.`,
    parameters: [pretty, ...listing, ...watching],
    responseType: 'WatchEvent',
  });
  const operationsByVerb: Record<string, Omit<OperationSpec, 'gvk' | 'id'>> = {
    create: {
      verb: 'create',
      summary: `Creates a new ${kind}.`,
      parameters: writing,
      responseType: kind,
      requestType: kind,
    },
    deletecollection: {
      verb: 'deletecollection',
      summary: `Deletes objects of kind ${kind}.`,
      parameters: [...deleting, ...listing],
      responseType: 'Status',
      requestType: 'DeleteOptions',
    },
    get: { verb: 'read', summary: `Reads one ${kind}.`, parameters: [], responseType: kind },
    update: {
      verb: 'replace',
      summary: `Replaces one ${kind}.`,
      parameters: writing,
      responseType: kind,
      requestType: kind,
    },
    patch: {
      verb: 'patch',
      summary: `Patches one ${kind}.`,
      parameters: patching,
      responseType: kind,
      requestType: 'Patch',
    },
    delete: {
      verb: 'delete',
      summary: `Deletes one ${kind}.`,
      parameters: deleting,
      responseType: returnsDeleted.has(plural) ? kind : 'Status',
      requestType: 'DeleteOptions',
    },
  };
  const served = (...names: string[]): OperationSpec[] =>
    names
      .filter((name) => verbs.includes(name))
      .map((name) =>
        name === 'list'
          ? list(noun)
          : { ...(operationsByVerb[name] as Omit<OperationSpec, 'gvk' | 'id'>), id: noun, gvk: ownGvk },
      );

  addSpecs(root + collection, [...scope, pretty], served('list', 'create', 'deletecollection'));
  addSpecs(`${root}${collection}/{name}`, [...objectParameters, pretty], served('get', 'update', 'patch', 'delete'));
  if (namespaced && verbs.includes('list')) addSpecs(`${root}/${plural}`, [pretty], [list(`${kind}ForAllNamespaces`)]);
  if (verbs.includes('watch') && !custom) {
    addSpecs(`${root}/watch${collection}`, scope, [watchOf('watchlist', `${noun}List`)]);
    addSpecs(`${root}/watch${collection}/{name}`, objectParameters, [watchOf('watch', noun)]);
    if (namespaced) addSpecs(`${root}/watch/${plural}`, [], [watchOf('watchlist', `${kind}ListForAllNamespaces`)]);
  }

  for (const subresource of resource.subresources) {
    const { name } = subresource;
    const at = `${root}${collection}/{name}/${name}`;
    const gvk = {
      group: subresource.group ?? group,
      version: subresource.version ?? version,
      kind: subresource.kind,
    };
    const id = `${noun}${title(name)}`;
    const subject = `${name} of one ${kind}`;
    const queryParameters = options[subresource.kind];
    if (queryParameters) {
      const httpMethods =
        name === 'proxy' ? ['get', 'put', 'post', 'delete', 'options', 'head', 'patch'] : ['get', 'post'];
      const connect = (suffix: string): [string, JsonSchema][] =>
        httpMethods.map((method) => [
          method,
          operation({
            verb: 'connect',
            id: `${title(method)}${id}${suffix}`,
            summary: `Connects to ${subject}.`,
            parameters: [],
            responseType: 'string',
            gvk,
          }),
        ]);
      addPath(at, [...objectParameters, ...queryParameters], connect(''));
      if (name === 'proxy') {
        addPath(
          `${at}/{path}`,
          [...objectParameters, inPath('path', 'The URL path to request.'), ...queryParameters],
          connect('WithPath'),
        );
      }
      continue;
    }
    const object = subresource.kind;
    const specsByVerb: [string, Omit<OperationSpec, 'gvk' | 'id'>][] = [
      [
        'get',
        {
          verb: 'read',
          summary: `Reads ${subject}.`,
          parameters: name === 'log' ? logOptions : [],
          responseType: name === 'log' ? 'string' : object,
        },
      ],
      [
        'update',
        {
          verb: 'replace',
          summary: `Replaces ${subject}.`,
          parameters: writing,
          responseType: object,
          requestType: object,
        },
      ],
      [
        'create',
        {
          verb: 'create',
          summary: `Makes ${subject}.`,
          parameters: writing,
          responseType: object,
          requestType: object,
        },
      ],
      [
        'patch',
        {
          verb: 'patch',
          summary: `Patches ${subject}.`,
          parameters: patching,
          responseType: object,
          requestType: 'Patch',
        },
      ],
    ];
    const found = specsByVerb
      .filter(([verb]) => subresource.verbs.includes(verb))
      .map(([, specs]) => ({ ...specs, id, gvk }));
    addSpecs(at, [...objectParameters, pretty], found);
  }
  return out;
}

const byName = (a: Parameter, b: Parameter) => compareStrings(a.name, b.name);

/** Resources whose DELETE returns the object (rest.MayReturnFullObjectDeleter). */
const returnsDeleted = new Set([
  'pods',
  'services',
  'persistentvolumes',
  'persistentvolumeclaims',
  'podtemplates',
  'resourcequotas',
  'serviceaccounts',
  'storageclasses',
  'csinodes',
  'csidrivers',
  'volumeattachments',
  'volumeattributesclasses',
  'resourceclaims',
  'resourceclaimtemplates',
  'deviceclasses',
  'resourceslices',
]);
