// The bundled tasks that break part of the cluster. Every CKA paper has the node fault and one of the others.

import type { TaskTemplate } from './template.ts';

/** In the order of marking: the checks of each need the parts before it to work. */
export const faults = ['control-plane', 'node', 'dns'] as const;
export type Fault = (typeof faults)[number];

const taskIds: Record<Fault, string> = {
  'control-plane': 'control-plane-failure',
  node: 'node-not-ready',
  dns: 'cluster-dns-failure',
};

export const faultOf = ({ id }: TaskTemplate): Fault | undefined => faults.find((fault) => taskIds[fault] === id);

export const isNodeFault = (template: TaskTemplate): boolean => faultOf(template) === 'node';

export const isClusterFault = (template: TaskTemplate): boolean => !!faultOf(template) && !isNodeFault(template);
