// flanneld: publishes its node's lease, writes subnet.env for the CNI plugin, and routes to the other nodes' leases.
// Invariants: the configuration is read once, as upstream; a wrong one ends the daemon before it has changed anything.

import { every, rfc3339, sleep } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { randomHex } from '../../base/env/random.ts';
import { Serial } from '../../base/lib/async/serial.ts';
import { attempt, messageOf, withErrorContext, wrapError } from '../../base/lib/errors.ts';
import type { Node } from '../../kubernetes/api/generated/types.ts';
import { containsCidr } from '../../kubernetes/api/util/ip.ts';
import { klog } from '../../kubernetes/api/util/klog.ts';
import { containsFields } from '../../kubernetes/client/equality.ts';
import { InformerFactory, nodes, type RestClient } from '../../kubernetes/client/index.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { executableName } from '../../kubernetes/cri/hosted-exec.ts';
import type { Program } from '../addon.ts';
import { podClient } from '../pod-client.ts';
import { annotationsOf, type Lease, leaseOf } from './lease.ts';
import { configDirectory, version } from './names.ts';
import { type NetConf, parseNetConf, vxlanOverhead } from './net-conf.ts';
import { deviceOf, type Log, PeerRoutes } from './routes.ts';

const subnetFile = '/run/flannel/subnet.env';
const interfaceMtu = 1500;
const routeCheckMs = 10_000;
const podCidrPollMs = 1000;
/** The flags of upstream's manifest. They describe what this daemon always does. */
const standardFlag = /^--?(ip-masq|kube-subnet-mgr)(=true)?$/;
/** How long the container's start waits for the first routes, so that a rolling update goes node by node. */
const maxStartMs = 10_000;

export const runFlanneld: Program = async (env, host, apiServer) => {
  if (executableName(host.command) === 'cp') return copy(host);
  if (host.print) throw new Error('flanneld is already running in this container');
  const log: Log = (severity, source, message) => host.log(klog(env.clock, severity, source, message));
  host.onTerminate(async () => log('I', 'main.go', 'Exiting cleanly...'));
  const running = run(env, host, await podClient(env, host, apiServer, `flanneld/v${version}`), log).catch((error) => {
    log('E', 'main.go', messageOf(error));
    host.exit(1);
  });
  await Promise.race([running, sleep(host.clock, maxStartMs, host.signal).catch(() => {})]);
};

/** The init container. A hollow node has no cp, and runs the image's program whatever the command. */
async function copy(host: ContainerHost): Promise<void> {
  const [from = '', to = ''] = host.command.slice(-2);
  const content = await host.read(from);
  if (content === undefined) throw new Error(`cp: can't stat '${from}': No such file or directory`);
  await host.write(to, content, 0o644);
  host.exit(0);
}

async function run(env: Env, host: ContainerHost, client: RestClient, log: Log): Promise<void> {
  const { signal } = host;
  const name = host.pod.nodeName;
  const config = await readConfig(host, log).catch(wrapError('Failed to create SubnetManager'));
  const kernel = await host.nodeRouting?.().catch(wrapError('Error registering network'));

  const informers = new InformerFactory(env, client, {
    onError: (_, error) => log('E', 'reflector.go', `Failed to watch *v1.Node: ${messageOf(error)}`),
  });
  const informer = informers.of(nodes, kernel ? {} : { fieldSelector: `metadata.name=${name}` });
  log('I', 'kube.go', 'Starting kube subnet manager');
  informers.start(signal);
  if (!(await informers.waitForCacheSync(signal))) return;
  log('I', 'kube.go', 'Node controller sync successful');
  log('I', 'main.go', `Found network config - Backend type: ${config.backend}`);
  const ownNode = () => informer.lister.get(undefined, name);
  // Upstream exits instead, and waits in CrashLoopBackOff.
  while (!ownNode()?.spec?.podCIDR) {
    log('W', 'kube.go', `node "${name}" pod cidr not assigned`);
    await sleep(env.clock, podCidrPollMs, signal);
  }
  const lease = withErrorContext('Error registering network: failed to acquire lease', () =>
    acquireLease(env, config, ownNode() as Node),
  );
  log('I', 'match.go', `Using interface with name eth0 and address ${lease.publicIp}`);
  const { vni, port, directRouting } = config;
  if (lease.vtep)
    log(
      'I',
      'vxlan.go',
      `VXLAN config: VNI=${vni} Port=${port} GBP=false Learning=false DirectRouting=${directRouting} MTU=${config.mtu ?? interfaceMtu}`,
    );
  const mtu = lease.vtep ? (config.mtu ?? interfaceMtu) - vxlanOverhead : interfaceMtu;

  const reported = new Map<string, string>();
  function otherLeases(): Lease[] {
    return informer.lister.list().flatMap((node) => {
      const other = node.metadata.name;
      try {
        if (other === name) return [];
        return leaseOf(node) ?? [];
      } catch (error) {
        if (reported.get(other) !== messageOf(error))
          log('E', 'kube.go', `Error turning node "${other}" to lease: ${messageOf(error)}`);
        reported.set(other, messageOf(error));
        return [];
      }
    });
  }

  const routes = kernel && new PeerRoutes(kernel, config, deviceOf(config, lease, mtu), log);
  await routes?.start(otherLeases()).catch(wrapError('Error registering network'));
  if (!routes) log('W', 'main.go', 'This is a hollow node: it has no kernel, so no device or route is created');
  await host.write(subnetFile, subnetEnv(config, lease, mtu), 0o644);
  log('I', 'main.go', `Wrote subnet file to ${subnetFile}`);
  log('I', 'main.go', 'Running backend.');

  const syncs = new Serial();
  let isQueued = false;
  let isPublished = false;
  async function reconcile(): Promise<void> {
    isQueued = false;
    const node = ownNode();
    if (signal.aborted) return;
    await routes?.sync(otherLeases());
    if (node?.spec?.podCIDR && node.spec.podCIDR !== lease.subnet) {
      log('E', 'kube.go', `The pod CIDR of node "${name}" changed to ${node.spec.podCIDR}: restarting`);
      return host.exit(1);
    }
    // A Node that was deleted and registered again has lost its annotations.
    if (!node || (isPublished && containsFields(node.metadata.annotations, annotationsOf(lease)))) return;
    await publish(env, client, name, lease).catch(wrapError(`failed to patch node "${name}"`));
    isPublished = true;
  }
  function queue(): void {
    if (isQueued) return;
    isQueued = true;
    syncs.run(reconcile).catch((error) => log('E', 'kube.go', messageOf(error)));
  }
  informer.addHandler({ onAddOrUpdate: queue, onDelete: queue });
  if (!signal.aborted) signal.addEventListener('abort', every(host.clock, routeCheckMs, queue));
  queue();
  await syncs.ended();
}

async function readConfig(host: ContainerHost, log: Log): Promise<NetConf> {
  const path = `${configDirectory}/net-conf.json`;
  const text = await host.read(path);
  if (text === undefined) throw new Error(`failed to read net conf: open ${path}: no such file or directory`);
  const config = withErrorContext('error parsing subnet config', () => parseNetConf(text));
  const flags = host.command.slice(1).filter((flag) => !standardFlag.test(flag));
  for (const each of [...flags, ...config.ignored]) log('W', 'main.go', `${each} has no effect in Drydock`);
  return config;
}

/** The first byte, 7a, marks a locally administered unicast address. */
const randomMac = (env: Env) => `7a${randomHex(env.random, 10).replace(/../g, ':$&')}`;

function acquireLease(env: Env, { network, backend, vni }: NetConf, node: Node): Lease {
  const { name } = node.metadata;
  const subnet = node.spec?.podCIDR ?? '';
  if (!containsCidr(network, subnet))
    throw new Error(
      `subnet "${network}" specified in the flannel net config doesn't contain "${subnet}" PodCIDR of the "${name}" node: correct Network in net-conf.json`,
    );
  const publicIp = node.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
  if (!publicIp) throw new Error(`node "${name}" has no InternalIP`);
  if (backend !== 'vxlan') return { subnet, publicIp, backend };
  // With the same address as before a reboot, the other nodes' entries stay valid even if their daemons are down.
  const VtepMAC = attempt(() => leaseOf(node))?.vtep?.VtepMAC ?? randomMac(env);
  return { subnet, publicIp, backend, vtep: { VNI: vni, VtepMAC } };
}

/** "10.244.1.1/24" for "10.244.1.0/24". */
const firstHostOf = (subnet: string) => subnet.replace(/\d+(?=\/)/, (lastOctet) => String(Number(lastOctet) + 1));

const subnetEnv = ({ network }: NetConf, { subnet }: Lease, mtu: number) => `FLANNEL_NETWORK=${network}
FLANNEL_SUBNET=${firstHostOf(subnet)}
FLANNEL_MTU=${mtu}
FLANNEL_IPMASQ=true
`;

async function publish(env: Env, client: RestClient, name: string, lease: Lease): Promise<void> {
  const now = rfc3339(env.clock.now());
  const condition = {
    type: 'NetworkUnavailable',
    status: 'False',
    reason: 'FlannelIsUp',
    message: 'Flannel is running on this node',
    lastHeartbeatTime: now,
    lastTransitionTime: now,
  };
  const patch = { metadata: { annotations: annotationsOf(lease) }, status: { conditions: [condition] } };
  await client.patch(nodes, { name }, 'application/strategic-merge-patch+json', patch, { subresource: 'status' });
}
