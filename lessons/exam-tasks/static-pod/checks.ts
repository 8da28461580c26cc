import { connectNode } from '../../../src/cluster/node-client.ts';
import { all, criterion, must, read, same, sameImage, sameQuantity } from '../../_helpers/criteria.ts';

export const checks = {
  running: criterion(async (look, { app, node1 }) => {
    const { metadata } = await read(look, 'Pod', `${app}-${node1}`);
    must(
      metadata.ownerReferences?.some(({ kind, name }) => kind === 'Node' && name === node1),
      `${metadata.name} is not the mirror of a static pod on ${node1}.`,
    );
  }),
  spec: criterion(async (look, { app, node1, memory }) => {
    const { containers } = (await read(look, 'Pod', `${app}-${node1}`)).spec;
    same('The number of containers', containers.length, 1);
    sameImage(containers[0]!, 'nginx:1.27');
    sameQuantity('The memory request', containers[0]!.resources?.requests?.memory, memory);
  }),
  removed: criterion(async (look, { ns = '' }) => {
    const { files } = connectNode(look.cluster, 'controlplane');
    // The kubelet reads every file whose name does not begin with a dot.
    for (const { path } of await files.list('/etc/kubernetes/manifests')) {
      const text = new TextDecoder().decode(await files.read(path)).replace(/#.*/g, '');
      const definesPod = text.includes('legacy') && (text.includes(`namespace: ${ns}`) || path.includes(ns));
      const isHidden = path.includes('/.');
      must(isHidden || !definesPod, `${path} on controlplane still defines the pod.`);
    }
    for (const { metadata } of await all(look, 'Pod'))
      must(!metadata.name?.startsWith('legacy'), `The pod ${metadata.name} still exists.`);
  }),
};
