import { attempt } from '../../src/base/lib/errors.ts';
import type { ClusterConfiguration } from '../../src/cluster/kubeadm-files/configuration.ts';
import { connectNode } from '../../src/cluster/node-client.ts';
import { parseYaml } from '../../src/kubernetes/api/serializer/yaml-text.ts';
import { parseCidrBlock } from '../../src/kubernetes/api/util/ip.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { subnetOf } from '../../src/nodes/network/subnet.ts';
import { running } from '../_helpers/queries.ts';

const podSubnet = '10.244.0.0/16';
const nodeSubnet = '172.18.0.0/16';
const loadBalancerEndpoint = /^172\.18\.0\.1(:6443)?$/;
const privateRanges = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'];

const read = async (look: Look, path: string) =>
  new TextDecoder().decode(await connectNode(look.cluster, 'controlplane').files.read(path));

function overlaps(a: string, b: string): boolean {
  const [one, other] = [subnetOf(a), subnetOf(b)];
  return one.first <= other.last && other.first <= one.last;
}

export const checks: Record<string, Check> = {
  planned: async (look) => {
    const text = await read(look, '/root/kubeadm.yaml');
    const configuration = attempt(() => parseYaml(text))
      ?.map(({ value }) => value as Partial<ClusterConfiguration> | null)
      .find((value) => value?.kind === 'ClusterConfiguration' && value.apiVersion);
    if (!configuration) return 'There is no valid ClusterConfiguration in /root/kubeadm.yaml on controlplane.';
    if (!loadBalancerEndpoint.test(configuration.controlPlaneEndpoint ?? ''))
      return 'controlPlaneEndpoint must be an address that still works when this machine is down.';
    if (configuration.networking?.podSubnet !== podSubnet) return 'podSubnet is not the range that Flannel expects.';
    const services = String(configuration.networking.serviceSubnet);
    const bits = parseCidrBlock(services)?.bits ?? 0;
    if (bits < 12 || bits > 28) return 'serviceSubnet must be a CIDR with a prefix length from 12 to 28.';
    const conflict = [podSubnet, nodeSubnet].find((range) => overlaps(services, range));
    if (conflict) return `serviceSubnet overlaps ${conflict}.`;
    return privateRanges.some((range) => overlaps(services, range)) || 'serviceSubnet is not a private range.';
  },

  credentials: async (look) => {
    for (const file of ['pki/apiserver.crt', 'pki/etcd/server.crt', 'pki/sa.key', 'admin.conf', 'scheduler.conf'])
      if (!(await read(look, `/etc/kubernetes/${file}`))) return `/etc/kubernetes/${file} does not exist.`;
    return (
      (await read(look, '/etc/kubernetes/admin.conf')).includes('https://172.18.0.1:6443') ||
      'admin.conf does not use the endpoint. Run kubeadm reset -f, then both phases with --config.'
    );
  },

  api: async (look) => {
    const stopped = ['etcd', 'kube-apiserver'].filter((component) => running(look, component).length === 0);
    if (stopped.length > 0) return `Not running: ${stopped.join(', ')}. The kubelet must be started too.`;
    const web = await look.get('/apis/apps/v1/namespaces/default/deployments/web');
    return web !== undefined || 'Create the Deployment web.';
  },
};
