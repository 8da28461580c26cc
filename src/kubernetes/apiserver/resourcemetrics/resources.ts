// The read-only metrics.k8s.io resources, NodeMetrics and PodMetrics, as metrics-server advertises them.

import type { JSONSchemaProps } from '../../api/generated/types.ts';
import type { Cell, Columns } from '../../api/tables/index.ts';
import type { ResourceInfo } from '../registry/resource.ts';

export const metricsGroup = 'metrics.k8s.io';
export const metricsVersion = 'v1beta1';

export interface Usage {
  cpu: string;
  memory: string;
}

const usage: JSONSchemaProps = {
  type: 'object',
  description: 'How much of each resource is used.',
  additionalProperties: { type: 'string' },
};
const common: Record<string, JSONSchemaProps> = {
  timestamp: { type: 'string', format: 'date-time', description: 'When it was measured.' },
  window: { type: 'string', description: 'The measurement window, which ends at the timestamp.' },
};
const containers: JSONSchemaProps = {
  type: 'array',
  description: 'The containers of the pod.',
  items: { type: 'object', properties: { name: { type: 'string' }, usage } },
};

function columns(usageOf: (object: unknown) => Usage): Columns {
  const column = (name: string) => ({ name, type: 'string', format: '', description: '', priority: 0 });
  return {
    definitions: [{ ...column('Name'), format: 'name' }, column('cpu'), column('memory'), column('Window')],
    cells: (object): Cell[] => {
      const { metadata, window } = object as { metadata: { name: string }; window: string };
      const { cpu, memory } = usageOf(object);
      return [metadata.name, cpu, memory, window];
    },
  };
}

function readOnly(
  resource: string,
  kind: string,
  scope: 'Cluster' | 'Namespaced',
  properties: Record<string, JSONSchemaProps>,
  shown: Columns,
): ResourceInfo {
  return {
    group: metricsGroup,
    version: metricsVersion,
    resource,
    kind,
    listKind: `${kind}List`,
    singular: '',
    shortNames: [],
    categories: [],
    namespaced: scope === 'Namespaced',
    verbs: ['get', 'list'],
    subresources: [],
    type: '',
    apiVersion: `${metricsGroup}/${metricsVersion}`,
    groupResource: { group: metricsGroup, resource },
    groupKind: { group: metricsGroup, kind },
    storagePrefix: `/registry/${metricsGroup}/${resource}/`,
    custom: true,
    selectableFields: [],
    schema: { type: 'object', properties: { ...common, ...properties } },
    columns: shown,
  };
}

/** @param sum totals the usage of a pod's containers */
export const metricsResources = (sum: (containers: readonly { usage: Usage }[]) => Usage): ResourceInfo[] => [
  readOnly(
    'nodes',
    'NodeMetrics',
    'Cluster',
    { usage },
    columns((object) => (object as { usage: Usage }).usage),
  ),
  readOnly(
    'pods',
    'PodMetrics',
    'Namespaced',
    { containers },
    columns((object) => sum((object as { containers: { usage: Usage }[] }).containers)),
  ),
];
