// Decodes, defaults and validates a static pod's manifest without an API server. Upstream:
// pkg/kubelet/config/common.go.

import { randomHex, seededRandom } from '../../../base/env/random.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { crc32 } from '../../../base/lib/encoding/checksum.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { defaultPod } from '../../api/defaulting/pods.ts';
import { renderErrors } from '../../api/field-error.ts';
import type { Pod } from '../../api/generated/types.ts';
import { decodeTyped } from '../../api/serializer/decode.ts';
import { parseYaml } from '../../api/serializer/yaml-text.ts';
import { validateMeta } from '../../api/validation/common.ts';
import { validatePod } from '../../api/validation/pods/pods.ts';
import { allContainers, hashAnnotation } from '../pods/pod.ts';

const uidLength = 32;

/** The pod's UID is a hash of its content, so any change replaces the pod. Throws upstream's errors. */
export function parseManifest(path: string, content: Uint8Array, nodeName: string): Pod {
  let pod: Pod;
  try {
    pod = decode(new TextDecoder().decode(content));
  } catch (error) {
    throw new Error(`${path}: couldn't parse as pod(${messageOf(error)}), please check config file`);
  }
  const { name, namespace = 'default', labels, annotations } = pod.metadata;
  const checksum = crc32(toBytes(JSON.stringify([nodeName, path, pod])));
  const uid = randomHex(seededRandom(checksum), uidLength);
  pod.metadata = {
    name: name ? `${name}-${nodeName}` : '',
    namespace,
    uid,
    ...(labels && { labels }),
    annotations: { ...annotations, 'kubernetes.io/config.source': 'file', [hashAnnotation]: uid },
  };
  pod.spec.nodeName = nodeName;
  pod.spec.tolerations = [...(pod.spec.tolerations ?? []), { operator: 'Exists', effect: 'NoExecute' }];
  pod.status = {};
  const namespaced = true;
  const errors = [...validateMeta(pod.metadata, 'Pod', namespaced), ...validatePod(pod)];
  if (errors.length > 0) throw new Error(`invalid pod: ${renderErrors(errors)}`);
  const resource = referencedResource(pod);
  if (resource) throw new Error(`static pods may not reference ${resource}`);
  return pod;
}

function decode(text: string): Pod {
  const value = parseYaml(text)[0]?.value as Partial<Pod> | undefined;
  if (!value?.kind) throw new Error("Object 'Kind' is missing");
  if (!value.apiVersion) throw new Error("Object 'apiVersion' is missing");
  if (value.kind !== 'Pod' || value.apiVersion !== 'v1')
    throw new Error(`no kind "${value.kind}" is registered for version "${value.apiVersion}"`);
  const pod = decodeTyped<Pod>('Pod', value).object;
  defaultPod(pod);
  return pod;
}

function referencedResource(pod: Pod): string | undefined {
  const { serviceAccountName, imagePullSecrets, resourceClaims, volumes = [] } = pod.spec;
  const sources: object[] = [
    ...volumes.flatMap((volume) => [volume, ...(volume.projected?.sources ?? [])]),
    ...[...allContainers(pod)].flatMap(({ container: { env = [], envFrom = [] } }) => [
      ...envFrom,
      ...env.map(({ valueFrom = {} }) => valueFrom),
    ]),
  ];
  const uses = (field: RegExp) => sources.some((source) => Object.keys(source).some((key) => field.test(key)));
  if (serviceAccountName) return 'serviceaccounts';
  if (imagePullSecrets?.length || uses(/^secret/)) return 'secrets';
  if (uses(/^configMap/)) return 'configmaps';
  if (resourceClaims?.length) return 'resourceclaims';
  return uses(/^(persistentVolumeClaim|ephemeral)$/) ? 'persistentvolumeclaims' : undefined;
}
