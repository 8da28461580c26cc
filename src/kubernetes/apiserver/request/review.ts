// Decodes reviews and other request objects that are never stored.

import { findType } from '../../api/schema/schema.ts';
import { decodeRequest } from '../../api/serializer/decode-request.ts';
import type { KubeObject } from '../object.ts';
import { bodyType, readBody } from './body.ts';
import type { RequestContext } from './context.ts';
import { readDocument } from './decode.ts';

// Types whose name in the schema is not simply the kind.
const typeNames: Record<string, string> = { TokenRequest: 'AuthenticationV1TokenRequest' };

/** Decodes the body as this kind. Also accepts an `older` version with the same schema. Throws BadRequest. */
export async function readReview(
  context: RequestContext,
  group: string,
  version: string,
  kind: string,
  older?: string,
): Promise<KubeObject> {
  const bytes = await readBody(context.request);
  const type = typeNames[kind] ?? kind;
  const document = readDocument(bytes, bodyType(context.request));
  const sent = document.value as { apiVersion?: unknown } | null | undefined;
  if (older && sent?.apiVersion === `${group}/${older}`) sent.apiVersion = `${group}/${version}`;
  if (!findType(type)) return document.value as KubeObject;
  const { object, warnings } = decodeRequest<KubeObject>(document, { group, version, kind, type }, 'Warn');
  for (const warning of warnings) context.warnings.add(warning);
  object.metadata ??= { name: '' };
  context.audit?.decoded(object);
  return object;
}
