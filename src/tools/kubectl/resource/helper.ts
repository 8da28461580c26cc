// The writes that many commands make: create, patch, replace; with dry run, field manager and field validation in the
// query.

import { CliError } from '../../../base/command/errors.ts';
import { bool, duration, type FlagSpec, type Flags, int, text } from '../../../base/command/flags.ts';
import { changeCause } from '../cli/record.ts';
import type { Kube } from '../kube.ts';
import type { KubeObject } from '../object.ts';
import type { DryRun } from '../print/printer.ts';
import { recordWrite } from '../recent-writes.ts';
import type { Query, RequestOptions } from '../rest/client.ts';
import { collectionPathOf, pathOf, type Resource } from '../rest/discovery.ts';

export const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

export const patchTypes = {
  strategic: 'application/strategic-merge-patch+json',
  merge: 'application/merge-patch+json',
  json: 'application/json-patch+json',
  apply: 'application/apply-patch+yaml',
} as const;

export const fieldManagerFlag = (manager: string): FlagSpec =>
  text('field-manager', 'Name of the manager used to track field ownership.', { default: manager });
/** The default manager of apply and diff depends on --server-side. */
export const applyManagerOf = (flags: Flags): string =>
  flags.bool('server-side') && !flags.changed('field-manager') ? 'kubectl' : flags.string('field-manager');
/** Flags for commands that delete objects. */
export const deletionFlags: FlagSpec[] = [
  text('cascade', 'How dependents are deleted: background, orphan, or foreground.', {
    default: 'background',
    bare: 'background',
  }),
  bool('force', 'Delete immediately, skipping graceful termination.'),
  int('grace-period', "The termination grace period in seconds; a negative value uses the object's own.", {
    default: '-1',
  }),
  duration('timeout', 'How long to wait for a deletion.'),
  bool('wait', 'Wait for deleted objects to be gone.'),
];
export const validateFlag = text('validate', 'Must be one of: strict (or true), warn, ignore (or false).', {
  default: 'strict',
  bare: 'strict',
});

/** The server's fieldValidation for --validate. */
export function fieldValidation(flags: Flags): string {
  if (!flags.has('validate')) return 'Strict';
  const value = flags.string('validate');
  if (value === 'true' || value === 'strict') return 'Strict';
  if (value === 'warn') return 'Warn';
  if (value === 'false' || value === 'ignore') return 'Ignore';
  throw new CliError(
    `invalid - validate option ${JSON.stringify(value)}; must be one of: strict (or true), warn, ignore (or false)`,
  );
}

export interface WriteOptions {
  dryRun?: DryRun;
  fieldManager?: string | undefined;
  validation?: string | undefined;
  subresource?: string | undefined;
}

const writeQuery = (options: WriteOptions): Query => ({
  dryRun: options.dryRun === 'server' ? 'All' : undefined,
  fieldManager: options.fieldManager,
  fieldValidation: options.validation,
});

type Annotated = { metadata?: { annotations?: { [key: string]: unknown } } };

/** Adds the change-cause annotation, if any, to an object or merge patch. */
function withChangeCause({ changeCause: cause }: Kube, body: unknown): unknown {
  if (cause === undefined) return body;
  const { metadata = {}, ...rest } = body as Annotated;
  return { ...rest, metadata: { ...metadata, annotations: { ...metadata.annotations, [changeCause]: cause } } };
}

interface At {
  resource: Resource;
  namespace: string;
  name: string;
}

async function write(kube: Kube, resource: Resource, path: string, request: RequestOptions): Promise<KubeObject> {
  const written = await kube.client.json(path, request);
  if (!request.query?.['dryRun']) recordWrite(kube.io, resource, written);
  return written;
}

export async function createObject(
  kube: Kube,
  resource: Resource,
  namespace: string,
  object: unknown,
  options: WriteOptions,
): Promise<KubeObject> {
  // As upstream's resource.Helper does, so that an exported object can be created again.
  const { metadata, ...rest } = object as KubeObject;
  const body = metadata?.resourceVersion ? { ...rest, metadata: { ...metadata, resourceVersion: undefined } } : object;
  return await write(kube, resource, collectionPathOf(resource, namespace), {
    method: 'POST',
    body: withChangeCause(kube, body),
    query: writeQuery(options),
  });
}

export async function patchObject(
  kube: Kube,
  at: At,
  type: string,
  body: unknown,
  options: WriteOptions & { force?: boolean } = {},
): Promise<KubeObject> {
  // A text is sent verbatim.
  const canCarryChangeCause = type !== patchTypes.json && !options.subresource && typeof body !== 'string';
  const patched = await write(kube, at.resource, pathOf(at.resource, at.namespace, at.name, options.subresource), {
    method: 'PATCH',
    body: canCarryChangeCause ? withChangeCause(kube, body) : body,
    contentType: type,
    query: { ...writeQuery(options), force: options.force ? 'true' : undefined },
  });
  if (canCarryChangeCause || kube.changeCause === undefined) return patched;
  // The change cause goes into a second, otherwise empty patch.
  const { subresource: _, force: __, ...rest } = options;
  return await patchObject(kube, at, patchTypes.merge, {}, rest);
}

export async function replaceObject(kube: Kube, at: At, object: unknown, options: WriteOptions): Promise<KubeObject> {
  return await write(kube, at.resource, pathOf(at.resource, at.namespace, at.name, options.subresource), {
    method: 'PUT',
    body: options.subresource ? object : withChangeCause(kube, object),
    query: writeQuery(options),
  });
}
