// Decides between a strategic merge patch and a JSON merge patch.

import { resources } from '../../../kubernetes/api/resources.ts';
import { schemaOf } from '../rest/openapi.ts';

/** The schema for a strategic merge patch. Custom resources accept none, even in a group that ends in k8s.io. */
export const patchSchemaOf: typeof schemaOf = async (io, client, gvk) =>
  resources.some(({ group }) => group === gvk.group) ? schemaOf(io, client, gvk) : undefined;
