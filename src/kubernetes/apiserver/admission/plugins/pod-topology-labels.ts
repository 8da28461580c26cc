// PodTopologyLabels copies a node's zone and region labels to its pods (plugin/pkg/admission/podtopologylabels).

import type { Pod } from '../../../api/generated/types.ts';
import type { KubeObject } from '../../object.ts';
import type { Catalog } from '../../registry/catalog.ts';
import type { RequestContext } from '../../request/context.ts';
import type { AdmissionPlugin } from '../admission.ts';

const copied = ['topology.kubernetes.io/zone', 'topology.kubernetes.io/region'];

export function podTopologyLabels(catalog: Catalog): AdmissionPlugin {
  /** A missing node yields no labels and is not an error here. */
  const labelsOf = async (node: string, context: RequestContext): Promise<Record<string, string>> => {
    const labels = (await catalog.registry('', 'nodes').lookUp('', node, context))?.object.metadata.labels ?? {};
    return Object.fromEntries(Object.entries(labels).filter(([key]) => copied.includes(key)));
  };
  return {
    name: 'PodTopologyLabels',
    resources: ['pods', 'bindings'],
    async mutate({ operation, subresource, object, context }) {
      if (operation !== 'CREATE' || !object) return undefined;
      const node = nodeOf(object, subresource);
      if (!node) return undefined;
      const labels = await labelsOf(node, context);
      if (Object.keys(labels).length > 0) object.metadata.labels = { ...object.metadata.labels, ...labels };
      return object;
    },
  };
}

/** The node that a new pod or a binding names. */
function nodeOf(object: KubeObject, subresource: string): string | undefined {
  if (object.kind === 'Binding') return (object['target'] as { name?: string } | undefined)?.name;
  return object.kind === 'Pod' && subresource === '' ? (object as unknown as Pod).spec?.nodeName : undefined;
}
