// Defaults the kinds of serving.knative.dev, and records who created and last changed them.
// Mutating webhooks run before schema validation, so the input is first decoded to check its types.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { addTypes } from '../../../kubernetes/api/schema/schema.ts';
import { decodeTyped } from '../../../kubernetes/api/serializer/decode.ts';
import { getControllerOf } from '../../../kubernetes/client/index.ts';
import { setRevisionDefaults, setTrafficDefaults } from '../api/defaults.ts';
import { annotationKeys } from '../api/names.ts';
import type { DomainMapping, KnativeObject, KnativeService, RevisionSpec } from '../api/types.ts';
import type { Config } from '../config/config.ts';

type AnySpec = Partial<KnativeService['spec'] & DomainMapping['spec']>;

addTypes('serving/v1', {
  KnativeObject: 'spec @KnativeSpec',
  KnativeSpec: 'template @PodTemplateSpec, traffic []@TrafficTarget, ref @ObjectReference',
  TrafficTarget: 'tag s, revisionName s, configurationName s, latestRevision b, percent l, url s',
});

/** Decoding also puts quantities into their canonical form. */
function defaultedRevisionSpec(given: unknown, parent: KnativeObject, config: Config): RevisionSpec {
  const decoded = decodeTyped<Pod>('Pod', { spec: given }).object.spec;
  const spec = { ...(given as RevisionSpec), ...decoded, containers: decoded?.containers ?? [] };
  setRevisionDefaults(spec, parent.metadata, config);
  return spec;
}

/** Modifies `object`. Throws a DecodeError if a value has the wrong type. */
export function setDefaults(object: KnativeObject, old: KnativeObject | undefined, user: string, config: Config): void {
  const { kind, metadata } = object;
  if (kind === 'Revision') {
    if (!old) object.spec = defaultedRevisionSpec(object.spec, object, config);
    return;
  }
  object.spec ??= {};
  const spec = object.spec as AnySpec;
  const { traffic } = decodeTyped<{ spec: AnySpec }>('KnativeObject', { spec }).object.spec;
  if (traffic) spec.traffic = traffic;
  if (kind === 'Service' || kind === 'Route') setTrafficDefaults(spec, kind === 'Service');
  if (spec.ref) spec.ref.namespace ||= metadata.namespace;
  // A Service's children are copies of it. Applying newer defaults to them would create an unrequested Revision.
  if (kind !== 'Service' && getControllerOf(metadata)?.kind === 'Service') return;
  const unchanged = old && deepEqual(spec.template, (old.spec as AnySpec).template);
  if ((kind === 'Service' || kind === 'Configuration') && !unchanged)
    spec.template = { ...spec.template, spec: defaultedRevisionSpec(spec.template?.spec, object, config) };

  const { creator, lastModifier } = annotationKeys;
  const previous = old?.metadata.annotations;
  const existingCreator = old && (metadata.annotations?.[creator] ?? previous?.[creator]);
  const retainedModifier = deepEqual(spec, old?.spec) ? previous?.[lastModifier] : undefined;
  metadata.annotations = {
    ...metadata.annotations,
    [creator]: existingCreator || user,
    [lastModifier]: retainedModifier || user,
  };
}
