// Sends each request to our API server and to the real one, and collects the responses that differ.

import { isDeepStrictEqual } from 'node:util';
import { poll } from '../../../src/base/lib/testing/poll.ts';
import type { ManagedFieldsEntry } from '../../../src/kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../../src/kubernetes/apiserver/object.ts';
import { type Call, show } from '../apiserver/pair.ts';
import type { Difference, Outcome } from './known-differences.ts';

export type Send = (call: Call) => Promise<Response>;

export const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

interface Failure {
  message: string;
  details?: { causes?: { field?: string; message: string }[] };
}

/** Removes what is random upstream, and wording that has changed since 1.34. */
const normalize = (error: string) =>
  error
    .replace(/selfType\d+/g, 'selfType')
    // For a failed rule 1.34 prints the schema type and 1.36 the value. Objects are printed in another key order.
    .replace(/Invalid value: (?:.*?: )??(?=failed rule|\d+: <|must not have unknown)/, '')
    // Upstream writes a map key as [a], .[a] or .a.
    .replace(/\.?\[([a-z])\]/g, '.$1')
    .replace(/(more than \d+) (bytes?|characters?)/, '$1')
    .replace(/^(patch: Invalid value): ".*": (?=strict|json)/s, '$1: ');

/** Without the ownership of metadata, which a write to /status changes in 1.34 but not in 1.36. */
function comparableOwners(entries: ManagedFieldsEntry[]): ManagedFieldsEntry[] {
  const key = (entry: ManagedFieldsEntry) =>
    [entry.manager, entry.operation, entry.apiVersion, entry.subresource].join();
  for (const { fieldsV1 } of entries) Reflect.deleteProperty(fieldsV1 as object, 'f:metadata');
  return entries
    .filter(({ fieldsV1 }) => Object.keys(fieldsV1 as object).length > 0)
    .sort((a, b) => key(a).localeCompare(key(b)));
}

async function outcomeOf(response: Response): Promise<Outcome> {
  const failure = response.ok ? undefined : ((await response.clone().json()) as Failure);
  const { status, body, ...shown } = await show(response);
  const warnings = shown.warnings.map(normalize).sort();
  if (!failure) {
    const object = body as KubeObject;
    object.metadata.managedFields &&= comparableOwners(object.metadata.managedFields);
    return { status, warnings, errors: [], object };
  }
  // An apply that does not fit the schema is a 500 upstream and a 400 here.
  if (failure.message.startsWith('failed to create typed patch object'))
    return { status: 400, warnings, errors: ['typed patch'] };
  const errors = failure.details?.causes?.map(({ field, message }) => `${field}: ${message}`) ?? [failure.message];
  // Upstream breaks ties between equally expensive rules at random, and 1.34 does not check the range of integers.
  const stable = errors.filter((error) => !/contributed to estimated rule cost|Checked value/.test(error));
  return { status, warnings, errors: [...new Set(stable.map(normalize))].sort() };
}

export class Comparison {
  /** Including the known ones. */
  readonly differences: Difference[] = [];
  /** The real server's status codes, to show that the inputs are not all rejected. */
  readonly statuses: number[] = [];
  readonly #servers: readonly Send[];

  constructor(ours: Send, real: Send) {
    this.#servers = [ours, real];
  }

  /**
   * Returns the real server's outcome. A PUT gets each server's current resourceVersion. `context` is reported with a
   * difference.
   */
  async send(call: Call, context: Difference['context'] = {}): Promise<Outcome & { same: boolean }> {
    const [ours, real] = (await Promise.all(
      this.#servers.map(async (send) => {
        const outcome = await outcomeOf(
          await send(call.method === 'PUT' ? await withResourceVersion(send, call) : call),
        );
        // The rest of a definition depends on how far its controllers have got.
        if (outcome.object && call.path.startsWith(definitions)) outcome.object = { spec: outcome.object['spec'] };
        return outcome;
      }),
    )) as [Outcome, Outcome];
    const same = isDeepStrictEqual(ours, real);
    this.statuses.push(real.status);
    if (!same) this.differences.push({ call, context, ours, real });
    return { ...real, same };
  }

  /** Waits until both servers list `path` as a table that contains `text`. */
  async waitFor(path: string, text = ''): Promise<void> {
    const headers = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' };
    for (const send of this.#servers)
      await poll(
        async () => {
          const response = await send({ method: 'GET', path, headers });
          if (!(await response.text()).includes(text) || !response.ok) throw new Error(`${path} is not served`);
        },
        { timeout: 60_000 },
      );
  }
}

async function withResourceVersion(send: Send, call: Call): Promise<Call> {
  type Versioned = { metadata: { resourceVersion?: string } };
  const { resourceVersion } = ((await (await send({ method: 'GET', path: call.path })).json()) as Versioned).metadata;
  const body = call.body as Versioned;
  return { ...call, body: { ...body, metadata: { ...body.metadata, resourceVersion } } };
}

/** A cluster-scoped kind Widget. The first version is the storage version. */
export const definitionOf = (group: string, schemas: readonly object[], more: object = {}) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `widgets.${group}` },
  spec: {
    group,
    scope: 'Cluster',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: schemas.map((openAPIV3Schema, i) => ({
      name: `v${i + 1}`,
      served: true,
      storage: i === 0,
      schema: { openAPIV3Schema },
      ...more,
    })),
  },
});
