// Admission for subresources with their own body: Binding, Eviction, Scale, TokenRequest and CONNECT options
// (apiserver/pkg/endpoints/handlers: createHandler, UpdateResource, ConnectResource).

import type { Admission, AdmissionAttributes, Operation } from '../admission/admission.ts';
import type { KubeObject } from '../object.ts';
import type { Served } from '../registry/served.ts';
import type { RequestContext } from '../request/context.ts';
import type { Core } from '../server/core.ts';

export const isDryRun = ({ url }: RequestContext): boolean => url.searchParams.getAll('dryRun').includes('All');

interface Gate {
  /** Returns the mutated object. Throws if the request is denied. */
  mutate(object: KubeObject, old?: KubeObject): Promise<KubeObject>;
  /** Throws if the request is denied. */
  validate(object: KubeObject, old?: KubeObject): ReturnType<Admission['validate']>;
}

/** Admission for one subresource request. `name` is the parent object's. */
export function admissionOf(
  { admission }: Pick<Core, 'admission'>,
  context: RequestContext,
  { resource }: Served,
  operation: Operation,
  name = context.info.name,
): Gate {
  const { info, user } = context;
  const { subresource, namespace } = info;
  const dryRun = operation !== 'CONNECT' && isDryRun(context);
  const attributes = (object: KubeObject, old: KubeObject | undefined): AdmissionAttributes => {
    return { operation, resource, subresource, namespace, name, object, old, user, dryRun, context };
  };
  return {
    mutate: async (object, old) => (await admission.mutate(attributes(object, old))) ?? object,
    validate: (object, old) => admission.validate(attributes(object, old)),
  };
}

/** Runs admission on the options of a stream or proxy request, which form an object without metadata. */
export async function admitConnect<T extends object>(
  core: Pick<Core, 'admission'>,
  context: RequestContext,
  served: Served,
  options: T,
): Promise<T> {
  const { kind } = served.resource.subresources.find(({ name }) => name === context.info.subresource) ?? { kind: '' };
  const gate = admissionOf(core, context, served, 'CONNECT');
  const admitted = await gate.mutate({ kind, apiVersion: 'v1', ...options } as unknown as KubeObject);
  await gate.validate(admitted);
  return admitted as unknown as T;
}
