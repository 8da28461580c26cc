import { cleanPath } from '../../../src/base/files/path.ts';
import type { Node } from '../../../src/kubernetes/api/generated/types.ts';
import { nodeSelectorMatches } from '../../../src/kubernetes/client/component-helpers/node-affinity.ts';
import { clusterObject } from '../../_helpers/control-plane.ts';
import { criterion, must, same, sameQuantity } from '../../_helpers/criteria.ts';
import { mountsClaim } from '../../_helpers/storage.ts';

const labels: Record<string, string> = { 'kubernetes.io/hostname': 'new', 'kubernetes.io/os': 'linux' };
const newNode = { metadata: { name: 'any new node', labels } } as Node;

export const checks = {
  volume: criterion(async (look, { ns, size, node1 }) => {
    const { spec } = await clusterObject(look, 'PersistentVolume', `${ns}-local`);
    same('local.path', spec?.local && cleanPath(spec.local.path), `/mnt/${ns}`);
    sameQuantity('The capacity', spec?.capacity?.storage, `${size}Gi`);
    const required = spec?.nodeAffinity?.required;
    const nodes = [...(await look.list<Node>('/api/v1/nodes')), newNode].filter(
      (node) => !required || nodeSelectorMatches(required, node),
    );
    const names = nodes.map(({ metadata }) => metadata.name).join(', ');
    must(names === node1, `The volume's node affinity matches ${names || 'no node'}; expected only ${node1}.`);
  }),
  mounted: criterion((look, { app, path }) => mountsClaim(look, app, `${app}-data`, path)),
};
