// The pod that creates or deletes a local-path volume's directory on its node.

import type { Pod } from '../../api/generated/types.ts';
import type { Draft } from '../../client/index.ts';

export type Action = 'create' | 'delete';

export const rootDirectory = '/opt/local-path-provisioner';

const namespace = 'kube-system';
const helperName = /^helper-pod-(?:create|delete)-(?<volume>pvc-.+)/;

/** Any user may write to a volume, since fsGroup does not apply to hostPath. */
const commands = { create: ['mkdir', '-m', '0777', '-p'], delete: ['rm', '-rf'] };

export const helperKey = (action: Action, volume: string) => ({ namespace, name: `helper-pod-${action}-${volume}` });

/** The name of the PV that a helper pod works for. */
export const volumeOfHelper = ({ metadata }: Pod): string | undefined =>
  metadata.namespace === namespace ? helperName.exec(metadata.name)?.groups?.['volume'] : undefined;

export function helperPod(action: Action, volume: string, nodeName: string, path: string): Draft<Pod> {
  return {
    metadata: helperKey(action, volume),
    spec: {
      nodeName,
      restartPolicy: 'Never',
      priorityClassName: 'system-node-critical',
      automountServiceAccountToken: false,
      tolerations: [{ operator: 'Exists' }],
      volumes: [{ name: 'data', hostPath: { path: rootDirectory, type: 'DirectoryOrCreate' } }],
      containers: [
        {
          name: 'helper-pod',
          image: 'busybox:1.37',
          command: [...commands[action], path],
          volumeMounts: [{ name: 'data', mountPath: rootDirectory }],
        },
      ],
    },
  };
}
