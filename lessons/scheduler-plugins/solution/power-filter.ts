import { extender, type KubeObject } from 'drydock';

extender({
  name: 'power',

  // Returns true, or the reason why the pod must not run on the node.
  filter(pod, node) {
    const spare = reading(node, 'power-cap') - reading(node, 'power-draw');
    if (Number.isNaN(spare)) return 'node(s) had no power readings';
    return wattsOf(pod) <= spare ? true : 'node(s) would exceed their power cap';
  },

  // Returns a whole number from 0 (worst) to 10 (best).
  prioritize(pod, node) {
    console.log('Scoring', node.metadata.name, 'for', pod.metadata.name);
    return 0;
  },
});

/** The watts that a pod's containers request. */
function wattsOf(pod: KubeObject): number {
  let total = 0;
  for (const { resources } of pod.spec.containers) {
    const quantity: string = resources?.requests?.['example.com/watts'] ?? '0';
    // The API server stores 2000 as "2k".
    total += Number(quantity.replace(/k$/, '000'));
  }
  return total;
}

/** One of a node's readings, or NaN if it is missing. */
function reading(node: KubeObject, name: 'power-cap' | 'power-draw' | 'temperature'): number {
  return Number(node.metadata.annotations?.[`example.com/${name}`]);
}
