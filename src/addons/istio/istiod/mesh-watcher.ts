// Follows the MeshConfig in its ConfigMap. After an invalid edit, the last valid one stays in effect.

import { messageOf } from '../../../base/lib/errors.ts';
import type { ConfigMap } from '../../../kubernetes/api/generated/types.ts';
import { configMaps, type SharedInformer } from '../../../kubernetes/client/index.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import { defaultMeshConfig, type MeshConfig, meshConfigMap, parseMeshConfig } from '../api/index.ts';

export interface MeshWatcher {
  informer: SharedInformer<ConfigMap>;
  current(): MeshConfig;
}

export function watchMeshConfig({ informers, host: { namespace }, recorder, log }: AddonContext): MeshWatcher {
  const informer = informers.of(configMaps, { namespace, fieldSelector: `metadata.name=${meshConfigMap.name}` });
  let mesh = defaultMeshConfig;
  let parsed: ConfigMap | undefined;

  function current(): MeshConfig {
    const configMap = informer.lister.get(namespace, meshConfigMap.name);
    if (configMap === parsed) return mesh;
    parsed = configMap;
    try {
      mesh = parseMeshConfig(configMap?.data?.[meshConfigMap.key]);
    } catch (error) {
      const fallback = mesh === defaultMeshConfig ? 'the defaults' : 'the last valid one';
      const message = `invalid mesh config, using ${fallback}: ${messageOf(error)}`;
      log('error', message);
      if (configMap) recorder.event(configMap, 'Warning', 'InvalidMeshConfig', message);
    }
    return mesh;
  }
  return { informer, current };
}
