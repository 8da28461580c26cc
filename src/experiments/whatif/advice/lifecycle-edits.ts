// Candidate edits for how a workload's pods start, stop and are replaced.

import type { Edit } from '../../../explain/causes/edit.ts';
import type { Container, Probe, Service, Toleration } from '../../../kubernetes/api/generated/types.ts';
import { tolerates } from '../../../kubernetes/client/index.ts';
import { pathSteps } from '../../../tools/kubectl/advice/locate.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import { templateOf } from '../input/workloads.ts';
import { type Application, setFields } from './edit.ts';
import { inPod, keepsData } from './placement-edits.ts';
import { selecting } from './selection.ts';
import { isPortless } from './selector-edits.ts';

const periodSeconds = 5;
/** What a startup probe allows, in order of preference. */
const startupSeconds = [300, 1800];
const tolerationSeconds = 30;

const strategyPath = ({ kind }: KubeObject) => (kind === 'Deployment' ? 'spec.strategy' : 'spec.updateStrategy');

/** An old pod stops only when its replacement is ready. */
export function surgeFirst(workload: KubeObject): Edit[] {
  const path = strategyPath(workload);
  if (workload.kind === 'StatefulSet') return [setFields(workload, { [`${path}.rollingUpdate.maxUnavailable`]: 1 })];
  if (keepsData(workload)) return [];
  return [
    setFields(workload, { [path]: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } } }),
  ];
}

export const stopFirst = (workload: KubeObject): Edit =>
  setFields(workload, { [`${strategyPath(workload)}.rollingUpdate`]: { maxUnavailable: 1, maxSurge: 0 } });

/** `field` is one of the container's. */
const containerAt = (workload: KubeObject, field: string) =>
  at(workload, ...pathSteps(field).slice(0, -1)) as unknown as Container;

function handlerOf({ exec, grpc, httpGet, tcpSocket }: Probe): Probe {
  return Object.fromEntries(Object.entries({ exec, grpc, httpGet, tcpSocket }).filter(([, handler]) => handler));
}

/** A TCP port on which the container is known to listen. */
function listeningPort(application: Application, workload: KubeObject, container: Container): number | undefined {
  const isTcp = ({ protocol = 'TCP' }: { protocol?: string }) => protocol === 'TCP';
  const declared = container.ports?.find(isTcp)?.containerPort;
  if (declared || container !== templateOf(workload).spec.containers[0]) return declared;
  const services = selecting(application, 'Service', workload).filter(
    (each) => !isPortless(application, each, workload),
  ) as unknown as Service[];
  const ports = services.flatMap(({ spec }) => spec?.ports ?? []).filter(isTcp);
  return ports.map(({ port, targetPort = port }) => targetPort).find((port) => typeof port === 'number');
}

export function addReadinessProbe(application: Application, workload: KubeObject, field: string): Edit[] {
  const container = containerAt(workload, field);
  const other = container.livenessProbe ?? container.startupProbe;
  const port = listeningPort(application, workload, container);
  const handler = other ? handlerOf(other) : port && { tcpSocket: { port } };
  return handler ? [setFields(workload, { [field]: { ...handler, periodSeconds } })] : [];
}

/** `field` is the probe that kills the container. */
export function allowStartup(workload: KubeObject, field: string): Edit[] {
  const { startupProbe, livenessProbe = {} } = containerAt(workload, field);
  const probe = startupProbe ?? { ...handlerOf(livenessProbe), periodSeconds };
  const path = field.replace(/livenessProbe$/, 'startupProbe');
  return startupSeconds.map((seconds) => {
    const failureThreshold = Math.ceil(seconds / (probe.periodSeconds || 10));
    return setFields(workload, { [path]: { ...probe, failureThreshold } });
  });
}

/** `field` is a probe's delay or period. */
export const probeSooner = (workload: KubeObject, field: string): Edit =>
  setFields(workload, { [field]: periodSeconds });

/** The first toleration that matches a taint counts. */
export function evictSooner(workload: KubeObject): Edit[] {
  const taint = { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' } as const;
  const { tolerations = [] } = templateOf(workload).spec;
  const limited: Toleration = { key: taint.key, operator: 'Exists', effect: taint.effect, tolerationSeconds };
  // One that tolerates every taint is still needed for scheduling.
  const others = tolerations.flatMap((each): Toleration[] => {
    if (!tolerates(each, taint)) return [each];
    return each.key || each.effect ? [] : [{ ...each, effect: 'NoSchedule' }];
  });
  return [setFields(workload, { [inPod(workload, 'tolerations')]: [limited, ...others] })];
}
