// The environment variables of a pod's container, with their origins.

import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { attempt } from '../../../base/lib/errors.ts';
import type { ConfigMap, Container, Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { type ClusterReader, find, inspectContainer } from '../../cluster-reader.ts';
import { code } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { howRead } from '../configuration.ts';
import type { Variable } from '../containers/view.ts';
import { podCauses } from './pod-causes.ts';
import { containerPath } from './pod-fields.ts';

const mask = '[redacted]';

/** The NAME_PORT variables of the Services that existed when the pod started. */
async function serviceLinks(reader: ClusterReader, pod: Pod): Promise<Variable[]> {
  if (pod.spec.enableServiceLinks === false) return [];
  const startTime = pod.status?.startTime;
  const links: Variable[] = [];
  for (const { metadata, spec } of await reader.list<Service>('Service', pod.metadata.namespace)) {
    const { clusterIP = 'None', ports = [] } = spec ?? {};
    const isNewer = startTime && (metadata.creationTimestamp ?? '') > startTime;
    if (clusterIP === 'None' || isNewer) continue;
    links.push({
      name: `${metadata.name.toUpperCase().replaceAll('-', '_')}_PORT`,
      value: `tcp://${clusterIP}:${ports[0]?.port}`,
      from: 'Service',
      origin: `the Service ${code(metadata.name)}`,
      field: field(pod, 'spec.enableServiceLinks', true),
    });
  }
  return links;
}

/** The keys of a ConfigMap or Secret, as variables of the same names. */
async function keysOf(reader: ClusterReader, pod: Pod, kind: 'ConfigMap' | 'Secret', name = '') {
  const source = await find<ConfigMap>(reader, { kind, namespace: pod.metadata.namespace, name });
  const isSecret = kind === 'Secret';
  return Object.entries(source?.data ?? {}).map(([key, value]) => ({
    name: key,
    value: isSecret ? attempt(() => textOfBase64(value)) : value,
    isSecret,
    from: kind,
    origin: `the key ${code(key)} of the ${kind} ${code(name)}`,
  }));
}

const kubernetesReference = /(?<!\$)\$\((\w+)\)/g;

export async function variablesOf(reader: ClusterReader, pod: Pod, spec: Container): Promise<Variable[]> {
  // A later definition overrides an earlier one.
  const all = new Map<string, Variable>();
  const put = (variable: Omit<Variable, 'field'>, list: string, written = variable.value) => {
    const { name, from, origin } = variable;
    const definition = field(pod, `${containerPath(pod, spec)}.${list}[${name}]`, from === 'Secret' ? mask : written);
    all.set(name, { ...variable, field: from === 'env' ? definition : { ...definition, origin } });
  };

  const inspected = await inspectContainer(reader, pod, spec.name);
  for (const entry of inspected?.imageEnv ?? []) {
    const [name = ''] = entry.split('=');
    put({ name, value: entry.slice(entry.indexOf('=') + 1), from: 'image', origin: "the image's ENV" }, 'env');
  }
  for (const link of await serviceLinks(reader, pod)) all.set(link.name, link);

  for (const { prefix = '', configMapRef, secretRef } of spec.envFrom ?? []) {
    const kind = secretRef ? 'Secret' : 'ConfigMap';
    const keys = await keysOf(reader, pod, kind, (secretRef ?? configMapRef)?.name);
    for (const key of keys) put({ ...key, name: prefix + key.name }, 'envFrom');
  }

  for (const { name, value = '', valueFrom } of spec.env ?? []) {
    const reference = valueFrom?.secretKeyRef ?? valueFrom?.configMapKeyRef;
    const own = { name, from: 'env', origin: "the container's env" } as const;
    if (reference) {
      const kind = valueFrom?.secretKeyRef ? 'Secret' : 'ConfigMap';
      const keys = await keysOf(reader, pod, kind, reference.name);
      const key = keys.find((each) => each.name === reference.key);
      if (key) put({ ...key, name }, 'env');
    } else if (valueFrom) {
      put({ ...own, value: undefined }, 'env', JSON.stringify(valueFrom));
    } else {
      const used = [...value.matchAll(kubernetesReference)].map(([, each = '']) => all.get(each));
      const expanded = value.replace(kubernetesReference, (written, each) => all.get(each)?.value ?? written);
      const isKnown = used.every((each) => !each || each.value !== undefined);
      const isSecret = used.some((each) => each?.isSecret);
      put({ ...own, value: isKnown ? expanded : undefined, isSecret }, 'env', value);
    }
  }
  return [...all.values()];
}

/** A ConfigMap or Secret that has the key `name`, but does not pass it to the container. */
export async function unusedKey(reader: ClusterReader, pod: Pod, spec: Container, name: string) {
  for (const kind of ['ConfigMap', 'Secret'] as const) {
    for (const { metadata, data = {} } of await reader.list<ConfigMap>(kind, pod.metadata.namespace)) {
      if (!Object.hasOwn(data, name)) continue;
      const use = howRead(pod, kind, metadata.name, [spec]);
      const isMounted = use === 'files' || use === 'subPath';
      const source = { kind, namespace: metadata.namespace, name: metadata.name };
      const key = field(source, `data.${name}`, kind === 'Secret' ? mask : data[name]);
      return podCauses.keyNotPassedToContainer({ ...locatedAt(key), isMounted });
    }
  }
  return undefined;
}
