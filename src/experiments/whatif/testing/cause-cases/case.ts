// The type of a case, and the disruptions and parts of manifests that several groups of cases use.

import type { PodSpec } from '../../../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../../../tools/kubectl/object.ts';
import type { Cause } from '../../causes/cause.ts';
import type { Disruption } from '../../report.ts';
import { deployment, type ScenarioOptions, service, type WorkloadOptions } from '../scenarios.ts';

export interface CauseCase {
  title: string;
  objects: KubeObject[];
  options?: ScenarioOptions;
  disruptions: Disruption[];
  /** Such as Service/web. */
  column: string;
  /** Every cause that must be found, in order. */
  causes: (Pick<Cause, 'type'> & Record<string, unknown>)[];
  /** No candidate of its causes improves the cell. */
  hasNoEdit?: boolean;
}

export const named = (kind: string, name = 'web') => ({ kind, namespace: 'default', name });
export const lose: Disruption[] = [{ type: 'loseNode', node: 'node-1' }];
export const drain: Disruption[] = [{ type: 'drainNode', node: 'node-1' }];
export const rollout = (kind = 'Deployment'): Disruption[] => [{ type: 'rollout', workload: named(kind) }];
export const deletePod = (kind = 'Deployment'): Disruption[] => [{ type: 'deletePod', workload: named(kind) }];

export const web = (options: WorkloadOptions = {}, serviceSpec: object = {}) => [
  deployment('web', options),
  service('web', serviceSpec),
];
/** Places the pods of web on the nodes with these numbers. */
export const on = (...numbers: number[]) => ({ placement: { web: numbers.map((number) => `node-${number}`) } });
export const inPod = (path: string) => `spec.template.spec.${path}`;

export const hostname = 'kubernetes.io/hostname';
export const zone = 'topology.kubernetes.io/zone';
export const required = 'requiredDuringSchedulingIgnoredDuringExecution';
export const term = (app: string) => ({ topologyKey: hostname, labelSelector: { matchLabels: { app } } });
export const spread = (overrides: object = {}): Partial<PodSpec> => ({
  topologySpreadConstraints: [{ ...term('web'), maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', ...overrides }],
});
export const honorTaints = { nodeTaintsPolicy: 'Honor' };
export const antiAffinity = { affinity: { podAntiAffinity: { [required]: [term('web')] } } };
export const mountsData = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] };
export const volumeMounts = [{ name: 'data', mountPath: '/data' }];
export const withData = (options: WorkloadOptions = {}) =>
  web({ pod: mountsData, container: { volumeMounts }, ...options });
export const cpu = (cores: string) => ({ resources: { requests: { cpu: cores } } });
export const recreate = { strategy: { type: 'Recreate' } };
export const unreachable = { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' } as const;

/** Lost pods are replaced at once, which keeps an experiment short. */
export const impatient = { tolerations: [{ ...unreachable, tolerationSeconds: 0 }] };
export const deadTraffic = { type: 'nodeFailureDetection' } as const;

export const slowStart = { timing: { startupMs: 40_000 } };
