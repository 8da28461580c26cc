// Candidate edits for ports. Whom a NetworkPolicy admits is its author's decision, so only its ports are corrected.

import type { Edit } from '../../../explain/causes/edit.ts';
import type { ServicePort } from '../../../kubernetes/api/generated/types.ts';
import { pathSteps } from '../../../tools/kubectl/advice/locate.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import type { CauseOf } from '../causes/cause.ts';
import { templateOf } from '../input/workloads.ts';
import { type Application, setFields } from './edit.ts';
import { selectedBy } from './selection.ts';

/** Sets a field that holds either the number or the protocol of `port`, such as "8080/TCP". */
function setPort(object: KubeObject, field: string, port: string): Edit {
  const [number, protocol] = port.split('/');
  return setFields(object, { [field]: field.endsWith('.protocol') ? protocol : Number(number) });
}

/** Any open port would pass the test, so there is a candidate only if it is clear which one is meant. */
function meantPort(ports: readonly number[], servicePort?: number): number | undefined {
  const distinct = new Set(ports);
  if (servicePort !== undefined && distinct.has(servicePort)) return servicePort;
  return distinct.size === 1 ? ports[0] : undefined;
}

const servicePortAt = (service: KubeObject, field: string) =>
  at(service, ...pathSteps(field).slice(0, -1)) as unknown as ServicePort;

/** `field` is a targetPort whose name no container has. */
export function targetContainerPort(application: Application, service: KubeObject, field: string): Edit[] {
  const { port } = servicePortAt(service, field);
  const containers = selectedBy(application, service).flatMap((workload) => templateOf(workload).spec.containers);
  const declared = containers.flatMap(({ ports = [] }) => ports.map(({ containerPort }) => containerPort));
  const meant = declared.length === 0 ? port : meantPort(declared, port);
  return meant ? [setFields(service, { [field]: meant })] : [];
}

export function targetStatedPort(service: KubeObject, { field = '', port, stated }: CauseOf<'closedPort'>): Edit[] {
  const numberOf = (each: string) => Number.parseInt(each, 10);
  const others = stated.filter((each) => each !== port);
  const meant = field.endsWith('.protocol')
    ? numberOf(port)
    : meantPort(others.map(numberOf), servicePortAt(service, field).port);
  return others.filter((each) => numberOf(each) === meant).map((each) => setPort(service, field, each));
}

/** `field` is a probe's port. */
export function probeContainerPort(workload: KubeObject, field: string): Edit[] {
  const container = pathSteps(field).slice(0, -3);
  const ports = (at(workload, ...container, 'ports') ?? []) as { containerPort: number }[];
  const meant = meantPort(ports.map(({ containerPort }) => containerPort));
  return meant ? [setFields(workload, { [field]: meant })] : [];
}

export const allowPodPort = (policy: KubeObject, { field = '', flaw, port }: CauseOf<'policyDeniesPort'>): Edit[] =>
  port && flaw !== 'noRule' ? [setPort(policy, field, port)] : [];
