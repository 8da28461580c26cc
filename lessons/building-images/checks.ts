import type { Deployment, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, hasOnlyHollowNodes, labelled } from '../../src/lessons/check.ts';
import { DaemonClient } from '../../src/tools/docker/client.ts';

/** Whether `findImage` resolves names as Podman does. */
const asPodman = true;

/** A correct answer counts only once the images exist, unless the cluster cannot build any. */
const built =
  (...images: string[]): Check =>
  async ({ cluster }) => {
    if (hasOnlyHollowNodes(cluster)) return true;
    const engine = new DaemonClient({ cluster });
    for (const image of images)
      if (!(await engine.call('findImage', image, asPodman)))
        return `There is no image ${image} yet. Run docker build.`;
    return true;
  };

/** Both replicas have the current pod template and, where there is a registry, run this version from it. */
const runs =
  (version?: string): Check =>
  async (look) => {
    const { metadata, status } =
      (await look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/storefront')) ?? {};
    const pods = await labelled<Pod>(look, '/api/v1/namespaces/default/pods', { app: 'storefront' });
    const counts = [status?.updatedReplicas, status?.readyReplicas, pods.length];
    if (status?.observedGeneration !== metadata?.generation || counts.some((count) => count !== 2))
      return 'The rollout to two ready replicas has not finished. If it is stuck, run: why deployment/storefront';
    if (hasOnlyHollowNodes(look.cluster)) return true;
    const name = version ? `storefront:${version}` : 'localhost:5000/storefront:stable';
    const image = await new DaemonClient({ cluster: look.cluster }).call('findImage', name, asPodman);
    const pushed = image?.repoDigests.filter((each) => each.startsWith('localhost:5000/storefront@')) ?? [];
    if (pushed.length === 0) return `You have not pushed ${name} to the repository localhost:5000/storefront yet.`;
    const isCurrent = ({ status }: Pod) => pushed.includes(status?.containerStatuses?.[0]?.imageID ?? '');
    return !version || pods.every(isCurrent) || `The pods do not run version ${version} yet. Replace them.`;
  };

export const checks: Record<string, Check> = {
  layers: built('storefront:1.0'),
  version: built('storefront:1.0'),
  cached: built('storefront:1.1'),
  saved: built('report:build', 'report:1.0'),
  pushed: runs(),
  always: runs('1.1'),
  pinned: runs(),
  private: runs(),
};
