// What the input shows about traffic, beyond the objects that a simulation can hold. It is kept in annotations of the
// simulated Services and pods, so that a replay has it too.

import type { Json } from '../../../base/env/env.ts';
import { attempt } from '../../../base/lib/errors.ts';
import type { ObjectName } from '../scenario.ts';

/** A reference from an Ingress or a Gateway API route to a Service. */
export interface RouteBackend {
  route: ObjectName;
  /** The name that the route gives. If it is not the annotated Service's, that is the one that it probably means. */
  name: string;
  nameField: string;
  /** A number or a name. */
  port: number | string;
  portField: string;
  /** Its Gateway is in the Service's namespace, where the proxy's pods may be too. */
  hasLocalGateway?: boolean;
  /** Its parentRefs, if those Gateways are all in the input and none has a listener that accepts it. */
  refusingParents?: Json;
}

interface Annotations {
  /** Of a Service. */
  routes: RouteBackend[];
  /** Of a pod, by "8080/TCP": whether it listens there, according to its sockets or its configuration files. */
  listens: Record<string, boolean>;
}

interface Annotated {
  metadata?: { annotations?: Record<string, string> | undefined } | undefined;
}

const prefix = 'whatif.drydock.dev/';

export function annotation<Key extends keyof Annotations>(object: Annotated, key: Key): Annotations[Key] | undefined {
  const text = object.metadata?.annotations?.[prefix + key];
  return text ? attempt(() => JSON.parse(text)) : undefined;
}

/** An empty value removes the annotation, which the copy of a replay's object may already have. */
export function annotate<Key extends keyof Annotations>(object: Annotated, key: Key, value: Annotations[Key]): void {
  delete object.metadata?.annotations?.[prefix + key];
  if (Object.keys(value).length === 0) return;
  object.metadata ??= {};
  object.metadata.annotations = { ...object.metadata.annotations, [prefix + key]: JSON.stringify(value) };
}
