// What the add-on installs.

import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { applyMergePatch } from '../../../kubernetes/api/patch/merge-patch.ts';
import { configMaps } from '../../../kubernetes/client/resources.ts';
import { ignoreNotFound } from '../../../kubernetes/client/rest/errors.ts';
import type { RestClient } from '../../../kubernetes/client/rest/rest-client.ts';
import type { Manifest } from '../../addon.ts';
import { manifest, namespaceManifest } from '../../shared/manifests.ts';
import { defaultMeshConfig, istioNamespace, meshConfigMap, parseMeshConfig } from '../api/index.ts';
import { crdManifests } from '../crds/index.ts';
import { injectorConfigMap, injectorValues } from '../inject/values.ts';
import { gatewayManifests } from './gateways.ts';
import { istiodManifests } from './istiod.ts';
import { defaultGateways, type InstallValues } from './values.ts';
import { webhookManifests } from './webhooks.ts';

const configMap = ({ name, key }: { name: string; key: string }, text: string) =>
  manifest(configMaps, { metadata: { name, namespace: istioNamespace }, data: { [key]: text } });

function meshText({ profile = 'demo', meshConfig = {}, editedMesh }: InstallValues = {}): string {
  const { rootNamespace, trustDomain } = defaultMeshConfig;
  const demo = profile === 'demo' && { accessLogFile: '/dev/stdout' };
  return editedMesh ?? toYaml(applyMergePatch({ ...demo, rootNamespace, trustDomain }, meshConfig));
}

/** Adds an edit of the ConfigMap `istio`, unless it is invalid: istiod ignores those too. */
export async function currentValues(client: RestClient, values?: InstallValues): Promise<InstallValues | undefined> {
  const live = await client
    .get(configMaps, { namespace: istioNamespace, name: meshConfigMap.name })
    .catch(ignoreNotFound);
  const editedMesh = live?.data?.[meshConfigMap.key];
  if (editedMesh === undefined || editedMesh === meshText(values)) return values;
  try {
    parseMeshConfig(editedMesh);
    return { ...values, editedMesh };
  } catch {
    return values;
  }
}

export function manifests(values: InstallValues = {}): Manifest[] {
  const { profile = 'demo', gateways = defaultGateways(profile) } = values;
  const mesh = meshText(values);
  const injector = injectorValues(values.injector);
  return [
    namespaceManifest(istioNamespace),
    ...crdManifests(),
    configMap(meshConfigMap, mesh),
    configMap(injectorConfigMap, JSON.stringify(injector, null, 2)),
    ...istiodManifests(),
    ...gateways.flatMap((gateway) => gatewayManifests(gateway, profile, parseMeshConfig(mesh))),
    ...webhookManifests(injector),
  ];
}
