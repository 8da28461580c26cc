// Explains an Ingress that fails closed.

import { defaultConfigMapName, describeDenial, findDenial } from '../../../addons/ingress-nginx/access.ts';
import type { ConfigMap, Ingress } from '../../../api/generated/types.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { field } from '../../observation.ts';
import { annotationsField } from './rules.ts';

/** A chart puts its release's name before the default name. */
export async function controllerConfigMap(reader: ClusterReader): Promise<ConfigMap | undefined> {
  const configMaps = await reader.list<ConfigMap>('ConfigMap');
  return configMaps.find(({ metadata }) => metadata.name.endsWith(defaultConfigMapName));
}

export async function explainDenial(reader: ClusterReader, ingress: Ingress) {
  const configMap = await controllerConfigMap(reader);
  const ingresses = await reader.list<Ingress>('Ingress');
  const sameClass = ingresses.filter(({ spec }) => spec.ingressClassName === ingress.spec.ingressClassName);
  const denial = findDenial(ingress, sameClass, configMap?.data ?? {});
  if (!denial) return undefined;
  const { name, source } = denial;
  const setting = !source && configMap && field(configMap, `data.${name}`, configMap.data?.[name]);
  return {
    text: `Every request gets status 503: ${describeDenial(denial, ingress)}.`,
    evidence: setting || annotationsField(source ?? ingress),
    advice: `Correct or remove that ${source ? 'annotation' : 'key'}.`,
  };
}
