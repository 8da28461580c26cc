// The cost of a scheduling decision alone, without API server, watches or queue. Uses the nodes and pods of
// loops-scheduling.ts.

import type { Node, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { newFixture } from '../../src/kubernetes/scheduler/testing/fixture.ts';
import { nodeDraft, shapes } from './loops-scheduling.ts';

/** Decides about as many pods to warm up and then about `count`; resolves with the CPU milliseconds of one. */
export async function decide(shape: string, nodes: number, count: number): Promise<number> {
  const { existingPods, waiting } = shapes[shape] as (typeof shapes)[string];
  let created = 0;
  const complete = (pod: object, priority: number): Pod => {
    const { metadata, spec } = pod as Pod;
    return {
      metadata: { ...metadata, namespace: 'default', uid: `uid-${created++}` },
      spec: { ...spec, priority },
    } as Pod;
  };
  const names = Array.from({ length: nodes }, (_, i) => i);
  const { cache, decide, preempt } = newFixture({
    nodes: names.map((i) => ({ ...nodeDraft(i), spec: {} }) as unknown as Node),
    pods: Object.fromEntries(names.map((i) => [`node-${i}`, existingPods(i).map((pod) => complete(pod, 0))])),
  });
  const run = async () => {
    for (let i = 0; i < count; i++) {
      const pod = complete(waiting(i), 10);
      if (shape === 'preemption') await preempt(pod);
      else {
        const decision = decide(pod);
        if ('nodeName' in decision) cache.assume(pod, decision.nodeName);
      }
    }
  };
  await run();
  const before = process.cpuUsage();
  await run();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000 / count;
}
