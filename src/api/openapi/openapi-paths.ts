// The paths of one resource in OpenAPI v3 with their operations and parameters, subresources included
// (apiserver/pkg/endpoints/installer.go).
//
// Invariants: operation ids, actions, kinds and parameters are upstream's; parameters common to all operations are
// declared on the path.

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

/** "name", or "name#" for a number and "name?" for a flag. */
function query(spec: string, description: string): Parameter {
  const name = spec.replace(/[#?]$/, '');
  const type = spec.endsWith('#') ? 'integer' : spec.endsWith('?') ? 'boolean' : 'string';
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
const patching = [...writing, query('force?', 'Take fields from other managers (apply only).')];
const watching = [
  query('allowWatchBookmarks?', 'Whether a watch may receive BOOKMARK events.'),
  query('watch?', 'Changes are sent as they happen.'),
];
const listing = [
  query('continue', 'The continue token from the previous page.'),
  query('fieldSelector', 'A field selector that filters the objects.'),
  query('labelSelector', 'A label selector that filters the objects.'),
  query('limit#', 'The maximum number of objects per page.'),
  query('resourceVersion', 'As of when.'),
  query('resourceVersionMatch', 'Exact or NotOlderThan: what resourceVersion means.'),
  query('sendInitialEvents?', 'Whether a watch begins with events for the existing objects.'),
  query('timeoutSeconds#', 'The timeout of the call, in seconds.'),
];
const deleting = [
  dryRun,
  query('gracePeriodSeconds#', 'The termination grace period, in seconds.'),
  query(
    'ignoreStoreReadErrorWithClusterBreakingPotential?',
    'Delete the object even if it cannot be read from storage.',
  ),
  query('orphanDependents?', 'Whether dependents are orphaned; see propagationPolicy.'),
  query('propagationPolicy', 'Orphan, Background or Foreground: how dependents are garbage collected.'),
];
const container = query('container', 'Which container; needed where there are several.');
const streams = [
  container,
  query('stderr?', 'Whether to stream stderr.'),
  query('stdin?', 'Whether to stream stdin.'),
  query('stdout?', 'Whether to stream stdout.'),
  query('tty?', 'Whether to allocate a TTY.'),
];
const path = query('path', 'The URL path to request.');
/** The query parameters of subresources, by options kind. */
const options: Record<string, Parameter[]> = {
  PodAttachOptions: streams,
  PodExecOptions: [...streams, query('command', 'The command to run, one parameter for each argument.')],
  PodPortForwardOptions: [query('ports#', 'The ports to forward.')],
  PodProxyOptions: [path],
  ServiceProxyOptions: [path],
  NodeProxyOptions: [path],
};
const logOptions = [
  container,
  query('follow?', 'Whether lines are sent as they are written.'),
  query('insecureSkipTLSVerifyBackend?', "Whether to skip verifying the kubelet's certificate."),
  query('limitBytes#', 'The maximum number of bytes to return.'),
  query('previous?', 'The log of the container before its last restart.'),
  query('sinceSeconds#', 'Only lines newer than this many seconds.'),
  query('stream', 'All, Stdout or Stderr.'),
  query('tailLines#', 'The number of most recent lines to return.'),
  query('timestamps?', 'Whether each line begins with a timestamp.'),
];

const title = (text: string) => text.slice(0, 1).toUpperCase() + text.slice(1).toLowerCase();
/** "rbac.authorization" -> "RbacAuthorization" */
const identifier = (text: string) =>
  text.replace(/(?:^|[^a-zA-Z0-9_]+)([a-zA-Z0-9_])/g, (_, first) => first.toUpperCase());

type Verb =
  | 'read'
  | 'list'
  | 'create'
  | 'replace'
  | 'patch'
  | 'delete'
  | 'deletecollection'
  | 'watch'
  | 'watchlist'
  | 'connect';
const actionNames: Partial<Record<Verb, string>> = { read: 'get', create: 'post', replace: 'put' };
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
const anything = ['*/*'];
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
  says: string;
  parameters: readonly Parameter[];
  gives: string;
  takes?: string;
  gvk: { group: string; version: string; kind: string };
}

/** All paths of a resource. */
export function pathsOf(resource: PathResource, nameOf: NameOf): Record<string, JsonSchema> {
  const { group, version, kind, plural, namespaced, verbs, custom } = resource;
  const tag = `${identifier((group || 'core').replace(/\.k8s\.io$/, '')).replace(/^./, (first) => first.toLowerCase())}_${version}`;
  const within = identifier((group || 'core').replace(/\.k8s\.io$/, '')) + identifier(version);
  const types = custom ? json : [...json, protobuf];
  const reference = (type: string) => (type === 'string' ? { type } : { $ref: `#/components/schemas/${nameOf(type)}` });
  const content = (media: readonly string[], type: string) =>
    Object.fromEntries(media.map((each) => [each, { schema: reference(type) }]));

  function operation({ verb, id, says, parameters, gives, takes, gvk }: OperationSpec): JsonSchema {
    const start = verb === 'watchlist' ? 'watch' : verb === 'deletecollection' ? 'delete' : verb;
    const media =
      verb === 'connect'
        ? anything
        : /^(watch|list)/.test(verb)
          ? streamed(types)
          : gives === 'string'
            ? ['text/plain', ...types]
            : types;
    const response = (description: string) => ({ description, content: content(media, gives) });
    const bodies = verb === 'patch' ? patchTypes.filter((type) => !custom || !type.includes('strategic')) : anything;
    return {
      tags: [tag],
      description: says,
      operationId: `${start}${within}${verb === 'deletecollection' ? 'Collection' : ''}${id}`,
      ...(parameters.length > 0 && { parameters: [...parameters].sort(byName) }),
      ...(takes && {
        requestBody: { content: content(bodies, takes), ...(takes !== 'DeleteOptions' && { required: true }) },
      }),
      responses: {
        '200': response('OK'),
        ...(/^(create|replace|patch)$/.test(verb) && { '201': response('Created') }),
        ...(/^(create|delete)$/.test(verb) && { '202': response('Accepted') }),
        '401': { description: 'Unauthorized' },
      },
      'x-kubernetes-action': actionNames[verb] ?? verb,
      'x-kubernetes-group-version-kind': gvk,
    };
  }

  const out: Record<string, JsonSchema> = {};
  function add(
    at: string,
    commonParameters: readonly Parameter[],
    operations: readonly [method: string, JsonSchema][],
  ): void {
    if (operations.length > 0)
      out[at] = { ...Object.fromEntries(operations), parameters: [...commonParameters].sort(byName) };
  }
  /** A path with one operation declares all parameters itself. */
  function put(at: string, commonParameters: readonly Parameter[], specs: readonly OperationSpec[]): void {
    const shared = specs.length === 1 ? (specs[0]?.parameters ?? []) : [];
    const operations = specs.map((each): [string, JsonSchema] => [
      methods[each.verb as 'list'],
      operation(specs.length === 1 ? { ...each, parameters: [] } : each),
    ]);
    add(at, [...commonParameters, ...shared], operations);
  }

  const root = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
  const inNamespace = namespaced ? '/namespaces/{namespace}' : '';
  const collection = `${inNamespace}/${plural}`;
  const scope = namespaced ? [inPath('namespace', 'The namespace of the objects.')] : [];
  const one = [...scope, inPath('name', `The name of the ${kind}.`)];
  const own = { group, version, kind };
  const noun = `${namespaced ? 'Namespaced' : ''}${kind}`;
  const list = (id: string): OperationSpec => ({
    verb: 'list',
    id,
    says: `Lists objects of kind ${kind}, or watches them.`,
    parameters: [...listing, ...watching],
    gives: `${kind}List`,
    gvk: own,
  });
  const watchOf = (verb: 'watch' | 'watchlist', id: string): OperationSpec => ({
    ...list(id),
    verb,
    says: `Watches objects of kind ${kind}: deprecated in favour of watch=true.`,
    parameters: [pretty, ...listing, ...watching],
    gives: 'WatchEvent',
  });
  const rest: Record<string, Omit<OperationSpec, 'gvk' | 'id'>> = {
    create: { verb: 'create', says: `Creates a new ${kind}.`, parameters: writing, gives: kind, takes: kind },
    deletecollection: {
      verb: 'deletecollection',
      says: `Deletes objects of kind ${kind}.`,
      parameters: [...deleting, ...listing],
      gives: 'Status',
      takes: 'DeleteOptions',
    },
    get: { verb: 'read', says: `Reads one ${kind}.`, parameters: [], gives: kind },
    update: { verb: 'replace', says: `Replaces one ${kind}.`, parameters: writing, gives: kind, takes: kind },
    patch: { verb: 'patch', says: `Patches one ${kind}.`, parameters: patching, gives: kind, takes: 'Patch' },
    delete: {
      verb: 'delete',
      says: `Deletes one ${kind}.`,
      parameters: deleting,
      gives: returnsDeleted.has(plural) ? kind : 'Status',
      takes: 'DeleteOptions',
    },
  };
  const served = (...names: string[]): OperationSpec[] =>
    names
      .filter((name) => verbs.includes(name))
      .map((name) =>
        name === 'list' ? list(noun) : { ...(rest[name] as Omit<OperationSpec, 'gvk' | 'id'>), id: noun, gvk: own },
      );

  put(root + collection, [...scope, pretty], served('list', 'create', 'deletecollection'));
  put(`${root}${collection}/{name}`, [...one, pretty], served('get', 'update', 'patch', 'delete'));
  if (namespaced && verbs.includes('list')) put(`${root}/${plural}`, [pretty], [list(`${kind}ForAllNamespaces`)]);
  if (verbs.includes('watch') && !custom) {
    put(`${root}/watch${collection}`, scope, [watchOf('watchlist', `${noun}List`)]);
    put(`${root}/watch${collection}/{name}`, one, [watchOf('watch', noun)]);
    if (namespaced) put(`${root}/watch/${plural}`, [], [watchOf('watchlist', `${kind}ListForAllNamespaces`)]);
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
    const of = `${name} of one ${kind}`;
    const queryParameters = options[subresource.kind];
    if (queryParameters) {
      const calls = name === 'proxy' ? ['get', 'put', 'post', 'delete', 'options', 'head', 'patch'] : ['get', 'post'];
      const connect = (suffix: string): [string, JsonSchema][] =>
        calls.map((method) => [
          method,
          operation({
            verb: 'connect',
            id: `${title(method)}${id}${suffix}`,
            says: `Connects to ${of}.`,
            parameters: [],
            gives: 'string',
            gvk,
          }),
        ]);
      add(at, [...one, ...queryParameters], connect(''));
      if (name === 'proxy')
        add(
          `${at}/{path}`,
          [...one, inPath('path', 'The URL path to request.'), ...queryParameters],
          connect('WithPath'),
        );
      continue;
    }
    const object = subresource.kind;
    const can: [string, Omit<OperationSpec, 'gvk' | 'id'>][] = [
      [
        'get',
        {
          verb: 'read',
          says: `Reads ${of}.`,
          parameters: name === 'log' ? logOptions : [],
          gives: name === 'log' ? 'string' : object,
        },
      ],
      ['update', { verb: 'replace', says: `Replaces ${of}.`, parameters: writing, gives: object, takes: object }],
      ['create', { verb: 'create', says: `Makes ${of}.`, parameters: writing, gives: object, takes: object }],
      ['patch', { verb: 'patch', says: `Patches ${of}.`, parameters: patching, gives: object, takes: 'Patch' }],
    ];
    const found = can.filter(([verb]) => subresource.verbs.includes(verb)).map(([, specs]) => ({ ...specs, id, gvk }));
    put(at, [...one, pretty], found);
  }
  return out;
}

const byName = (a: Parameter, b: Parameter) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0);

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
