import { cleanPath } from '../../../src/base/files/path.ts';
import type { Node } from '../../../src/kubernetes/api/generated/types.ts';
import { requiredNodeAffinityMatches } from '../../../src/kubernetes/client/component-helpers/node-affinity.ts';
import { tolerates } from '../../../src/kubernetes/client/component-helpers/taints.ts';
import type { Look } from '../../../src/lessons/check.ts';
import { criterion, locate, mountsReadOnly, must, read, runs, same, sameImage } from '../../_helpers/criteria.ts';

const platformLabel = /kubernetes\.io\/(os|arch)$/;

const template = async (look: Look) => (await read(look, 'DaemonSet', look.values.app)).spec!.template.spec!;

export const checks = {
  running: criterion(async (look) => {
    const container = (await template(look)).containers[0]!;
    sameImage(container, 'busybox:1.36');
    runs(container, 'sleep 1d');
  }),
  everywhere: criterion(async (look) => {
    const spec = await template(look);
    const taint = { key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' } as const;
    must(
      spec.tolerations?.some((each) => tolerates(each, taint)),
      `The pods do not tolerate ${taint.key}:NoSchedule.`,
    );
    must(!spec.nodeName, `The pod template sets nodeName to ${spec.nodeName}.`);
    const nodes = await look.list<Node>('/api/v1/nodes');
    const platform = Object.entries(nodes[0]?.metadata.labels ?? {}).filter(([key]) => platformLabel.test(key));
    const labels = { ...Object.fromEntries(platform), 'kubernetes.io/hostname': 'new' };
    const added = { metadata: { name: 'nodes that are added later', labels } as Node['metadata'] } as Node;
    for (const node of [...nodes, added]) {
      const { name } = node.metadata;
      must(requiredNodeAffinityMatches({ spec }, node), `The node selector or affinity excludes ${name}.`);
      const isTainted = node.spec?.taints?.some(({ key, effect }) => key === taint.key && effect === taint.effect);
      must(name !== 'controlplane' || isTainted, `The taint was removed from ${name}.`);
    }
  }),
  logs: criterion(async (look, { path }) => {
    const pod = await template(look);
    const { volume, inVolume } = locate(pod, pod.containers[0]!, path);
    same('The hostPath', volume.hostPath && cleanPath(`${volume.hostPath.path}/${inVolume}`), '/var/log');
    mountsReadOnly(pod, pod.containers[0]!, path);
  }),
};
