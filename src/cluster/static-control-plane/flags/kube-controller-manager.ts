// The flags of kube-controller-manager. Upstream: cmd/kube-controller-manager/app/options.

import { loadModule } from '../../../base/env/load-module.ts';
import { readCa, readCidr, readFlagFile, readKeyPair, readServing } from './checks.ts';
import { quote } from './command-line.ts';
import { readCredentials } from './kubeconfig.ts';
import { defined, type Settings, type Startup } from './settings.ts';

/** Upstream's controllers that Drydock lacks, or runs inside the API server. */
const otherControllers = `cloud-node-lifecycle kube-apiserver-serving-clustertrustbundle-publisher
  legacy-serviceaccount-token-cleaner node-route podcertificaterequest-cleaner selinux-warning service-cidr
  serviceaccount-token storageversion-garbage-collector volumeattributesclass-protection`.split(/\s+/);

const irregularAliases = new Map(
  Object.entries({
    attachdetach: 'persistentvolume-attach-detach',
    csrapproving: 'certificatesigningrequest-approving',
    csrcleaner: 'certificatesigningrequest-cleaner',
    csrsigning: 'certificatesigningrequest-signing',
    endpoint: 'endpoints',
    horizontalpodautoscaling: 'horizontal-pod-autoscaler',
    podgc: 'pod-garbage-collector',
    'pv-protection': 'persistentvolume-protection',
    'pvc-protection': 'persistentvolumeclaim-protection',
    'root-ca-cert-publisher': 'root-ca-certificate-publisher',
    route: 'node-route',
    service: 'service-lb',
  }),
);

/** The same for a controller's name and its older alias, such as token-cleaner-controller and tokencleaner. */
function keyOf(name: string): string {
  const regularName = irregularAliases.get(name) ?? name;
  return regularName.replace(/-controller$/, '').replaceAll('-', '');
}

const defaultSecurePort = 10257;
/** A shorter period would keep the browser busy. */
const minPeriodMs = 1000;
const kubeadmControllers = '*,bootstrapsigner,tokencleaner';
const leadingIpv4Cidr = /^[\d.]+\/\d+/;

async function controllerNames({ flags }: Startup): Promise<string[] | undefined> {
  const entries = flags.list('controllers');
  // These select the defaults, so the node's worker need not load every controller.
  if (entries.length === 0 || entries.join() === kubeadmControllers) return undefined;
  const { controllers } = await loadModule(() => import('../../../kubernetes/controllers/registry.ts'));

  const selected: string[] = [];
  for (const entry of entries) {
    // A leading "-" disables the controller.
    const written = entry.replace(/^-/, '');
    const matches = (name: string) => keyOf(name) === keyOf(written);
    const name = ['*', ...Object.keys(controllers)].find(matches);
    if (name) selected.push(entry.replace(written, name));
    else if (otherControllers.some(matches)) flags.unused.add(`controllers=${entry}`);
    else throw new Error(`${quote(written)} is not in the list of known controllers`);
  }
  return selected;
}

export async function controllerManagerSettings(startup: Startup): Promise<Settings['kube-controller-manager']> {
  const { flags } = startup;
  const period = (flag: string) => {
    const milliseconds = flags.duration(flag);
    if (milliseconds !== undefined && milliseconds < minPeriodMs)
      throw new Error(`--${flag} must be at least 1s in Drydock`);
    return milliseconds;
  };
  const health = await readServing(startup, defaultSecurePort);
  await readKeyPair(startup, 'cluster-signing-cert-file', 'cluster-signing-key-file');
  await readFlagFile(
    startup,
    'service-account-private-key-file',
    'error reading key for service account token controller: ',
  );
  const options = defined({
    controllers: await controllerNames(startup),
    leaderElect: flags.bool('leader-elect'),
    rootCa: await readCa(startup, 'root-ca-file', 'error parsing root-ca-file: '),
    clusterCidr: readCidr(startup, 'cluster-cidr'),
    allocateNodeCidrs: flags.bool('allocate-node-cidrs') ?? false,
    nodeMonitorPeriodMs: period('node-monitor-period'),
    nodeMonitorGracePeriodMs: flags.duration('node-monitor-grace-period'),
    nodeStartupGracePeriodMs: flags.duration('node-startup-grace-period'),
    terminatedPodGcThreshold: flags.int('terminated-pod-gc-threshold'),
    hpaSyncPeriodMs: period('horizontal-pod-autoscaler-sync-period'),
    token: await readCredentials(startup, 'kube-controller-manager', flags.string('kubeconfig')),
  });
  const networking = defined({
    podSubnet: options.allocateNodeCidrs ? options.clusterCidr : '',
    serviceSubnet: flags.string('service-cluster-ip-range')?.match(leadingIpv4Cidr)?.[0],
  });
  return { options, health, networking };
}
