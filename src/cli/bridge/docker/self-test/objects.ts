// The objects of the self-test: one pod behind a Service, with a claim, in a namespace of their own.

import { isDeepStrictEqual } from 'node:util';
import type {
  Namespace,
  PersistentVolumeClaim,
  Pod,
  Service,
  StorageClass,
} from '../../../../kubernetes/api/generated/types.ts';
import { type Draft, diskDriver } from '../../../../kubernetes/client/index.ts';

/** On the namespace, the Service and the pod. */
export const selfTestLabel = 'drydock.dev/self-test';
export const objectName = 'self-test';
export const servicePort = 80;

const labels = { [selfTestLabel]: 'true' };
const containerPort = 8080;
const nobody = 65534;
const tokenDirectory = '/token';
const dataDirectory = '/data';

/** The page hides namespaces that start with "kube-". The name is new each time, as the last one may be terminating. */
export const testNamespace: Draft<Namespace> = { metadata: { generateName: 'kube-self-test-', labels }, spec: {} };

/** Whether it binds at once to a Docker volume, which is removed with the claim. */
export const isUsableClass = (storageClass: StorageClass): boolean =>
  storageClass.provisioner === diskDriver &&
  storageClass.reclaimPolicy === 'Delete' &&
  storageClass.volumeBindingMode === 'Immediate' &&
  !storageClass.parameters &&
  !storageClass.mountOptions &&
  !storageClass.allowedTopologies;

export const testClaim = (namespace: string, storageClassName: string): Draft<PersistentVolumeClaim> => ({
  metadata: { name: objectName, namespace },
  spec: { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '4Mi' } } },
});

export const testService = (namespace: string, nodePort: number): Draft<Service> => ({
  metadata: { name: objectName, namespace, labels },
  spec: { type: 'NodePort', selector: labels, ports: [{ port: servicePort, targetPort: containerPort, nodePort }] },
});

/** An argument pair of the agent's subcommand (src/nodes/docker/agent/self-test.c). */
export interface Probe {
  check: 'volume' | 'service' | 'dns';
  target: string;
}

export const volumeProbe: Probe = { check: 'volume', target: `${dataDirectory}/token` };

export interface PodOptions {
  namespace: string;
  nodeName: string;
  image: string;
  probes: readonly Probe[];
}

/** The pod serves its namespace's name. It needs no scheduler, and runs on a cordoned, tainted or full node. */
export function testPod({ namespace, nodeName, image, probes }: PodOptions): Draft<Pod> {
  const hasClaim = probes.includes(volumeProbe);
  const token = { path: 'namespace', fieldRef: { fieldPath: 'metadata.namespace' } };
  const probeArguments = probes.flatMap(({ check, target }) => [check, target]);
  return {
    metadata: { name: objectName, namespace, labels },
    spec: {
      nodeName,
      tolerations: [{ operator: 'Exists' }],
      // /etc/hosts must not answer for the Service's name.
      hostname: 'client',
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
      automountServiceAccountToken: false,
      dnsConfig: { options: [{ name: 'timeout', value: '2' }] },
      // Root could also write to a directory that the engine has created in place of the volume.
      securityContext: { runAsUser: nobody, runAsGroup: nobody },
      containers: [
        {
          name: objectName,
          image,
          imagePullPolicy: 'Never',
          command: ['/agent', 'self-test', `${containerPort}`, `${tokenDirectory}/${token.path}`, ...probeArguments],
          volumeMounts: [
            { name: 'token', mountPath: tokenDirectory },
            ...(hasClaim ? [{ name: 'data', mountPath: dataDirectory }] : []),
          ],
        },
      ],
      volumes: [
        { name: 'token', downwardAPI: { items: [token] } },
        ...(hasClaim ? [{ name: 'data', persistentVolumeClaim: { claimName: objectName } }] : []),
      ],
    },
  };
}

/** Whether admission has changed what the pod runs, or how. */
export function isMutated(sent: Draft<Pod>, created: Pod): boolean {
  const essentials = ({ spec }: Draft<Pod>) => ({
    securityContext: spec?.securityContext,
    volumes: spec?.volumes?.map(({ name }) => name),
    containers: [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map(
      ({ image, command, securityContext, resources }) => [image, command, securityContext, resources?.limits],
    ),
  });
  return !isDeepStrictEqual(essentials(sent), essentials(created));
}
