// System-managed metadata, which clients cannot set or change (apiserver/pkg/registry/rest/meta.go, update.go).

import { randomForTopic, randomNameSuffix } from '../../../base/env/random.ts';
import { newBadRequest } from '../../api/status.ts';
import type { KubeObject } from '../object.ts';
import type { RequestContext } from '../request/context.ts';
import type { ResourceInfo } from './resource.ts';

export const otherNamespace = () =>
  newBadRequest('the namespace of the provided object does not match the namespace sent on the request');

/** Takes the object's namespace from the request. Throws BadRequest on a mismatch. */
export function settleNamespace(resource: ResourceInfo, { metadata }: KubeObject, { info }: RequestContext): void {
  if (!resource.namespaced) {
    delete metadata.namespace;
  } else if (info.namespace !== '') {
    if (metadata.namespace && metadata.namespace !== info.namespace) throw otherNamespace();
    metadata.namespace = info.namespace;
  }
}

/** Throws BadRequest unless the name in the body matches the URL. */
export function checkName(given: string | undefined, name: string): void {
  if (!given)
    throw newBadRequest(`the name of the object (${name} based on URL) was undeterminable: name must be provided`);
  if (given !== name)
    throw newBadRequest(`the name of the object (${given}) does not match the name on the URL (${name})`);
}

/** Clears a new object's system-managed fields before admission. Throws BadRequest. */
export function wipeSystemFields(resource: ResourceInfo, object: KubeObject, context: RequestContext): void {
  const { metadata } = object;
  settleNamespace(resource, object, context);
  delete metadata.uid;
  delete metadata.creationTimestamp;
  delete metadata.deletionTimestamp;
  delete metadata.deletionGracePeriodSeconds;
  delete metadata.selfLink;
  if (metadata.resourceVersion === '' || metadata.resourceVersion === '0') delete metadata.resourceVersion;
  // Validation reports a missing name later.
  metadata.name ??= '';
}

/** Restores system-managed fields on update. A different UID is left for validation to reject. */
export function keepSystemFields(resource: ResourceInfo, object: KubeObject, old: KubeObject): void {
  const { metadata } = object;
  if (resource.namespaced) metadata.namespace ??= old.metadata.namespace ?? '';
  if (!metadata.uid) Object.assign(metadata, { uid: old.metadata.uid });
  for (const field of ['creationTimestamp', 'generation'] as const) {
    if (old.metadata[field] === undefined) delete metadata[field];
    else Object.assign(metadata, { [field]: old.metadata[field] });
  }
  // An update cannot undo a deletion. Validation rejects an update that tries to start one.
  for (const field of ['deletionTimestamp', 'deletionGracePeriodSeconds'] as const)
    if (old.metadata[field] !== undefined) Object.assign(metadata, { [field]: old.metadata[field] });
  delete metadata.selfLink;
}

/** Leaves room for the five-character suffix in a name of 63 characters. */
const maxBaseLength = 58;

/** Appends a random suffix to `base` (names.SimpleNameGenerator). */
export const generatedName = (base: string, { env, info }: RequestContext): string =>
  base.slice(0, maxBaseLength) + randomNameSuffix(randomForTopic(env.random, `name ${info.namespace} ${base}`));
