// `istioctl version` and `proxy-status`, from what each istiod pod reports about its proxies.

import { istiodPorts, istioNamespace, type SyncStatus, syncStatusPath } from '../../../addons/istio/api/index.ts';
import { version } from '../../../addons/istio/images.ts';
import { bool, int } from '../../../base/command/flags.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { humanDuration } from '../../../kubernetes/api/human-duration.ts';
import type { Command } from '../../../tools/kubectl/cli/command.ts';
import type { Kube } from '../../../tools/kubectl/kube.ts';
import { getPod, proxyId } from './client.ts';
import { outputFlag, printable, printStructured, type Row, table } from './output.ts';

const noIstiod = `no running Istio pods in "${istioNamespace}"`;

/** Undefined if no istiod pod is ready. */
async function connectedProxies({ client }: Kube) {
  const pods = `/api/v1/namespaces/${istioNamespace}/pods`;
  const { items } = await client.json<{ items: Pod[] }>(pods, { query: { labelSelector: 'app=istiod' } });
  const reports = items
    .filter((pod) => isReady(pod) && !pod.metadata.deletionTimestamp)
    .map(async ({ metadata: { name } }) => {
      const proxies = await client.json<SyncStatus[]>(
        `${pods}/${name}:${istiodPorts.monitoring}/proxy${syncStatusPath}`,
      );
      return proxies.map((proxy) => ({ ...proxy, istiod: name }));
    });
  if (reports.length === 0) return undefined;
  const proxies = (await Promise.all(reports)).flat();
  return proxies.sort((a, b) => (a.proxy < b.proxy ? -1 : 1));
}

export const versionCommand: Command = {
  use: 'version',
  short: 'Print the Istio version that the client, istiod and the proxies are compatible with',
  flags: [
    outputFlag('short'),
    bool('remote', 'Include istiod and the proxies', { default: 'true' }),
    bool('short', 'The only text format', { short: 's' }),
  ],
  async run(context) {
    const { kube, flags } = context;
    const proxies = flags.bool('remote') ? await connectedProxies(kube) : undefined;
    if (flags.bool('remote') && !proxies) kube.err(`Istio is not present in the cluster: ${noIstiod}\n`);
    const remote = proxies && {
      meshVersion: [{ Component: 'pilot', Revision: 'default', Info: { version } }],
      dataPlaneVersion: proxies.map(({ proxy, type }) => ({ ID: proxy, IstioVersion: version, Type: type })),
    };
    if (printStructured(context, { clientVersion: { version }, ...remote })) return;
    kube.out(`client version: ${version}\n`);
    if (!proxies) return;
    const dataPlane = proxies.length > 0 ? `${version} (${proxies.length} proxies)` : 'none';
    kube.out(`control plane version: ${version}\ndata plane version: ${dataPlane}\n`);
  },
};

/** They are delivered together, so they share one status. */
const configTypes = ['CDS', 'LDS', 'EDS', 'RDS'];

export const proxyStatus: Command = {
  use: 'proxy-status [[TYPE/]NAME[.NAMESPACE]]',
  aliases: ['ps'],
  short: "Show whether each proxy has acknowledged istiod's latest configuration",
  flags: [outputFlag('table'), int('verbosity', '1 shows the status of each configuration type', { short: 'v' })],
  async run(context) {
    const { kube, flags, args, usage } = context;
    if (args.length > 1) throw usage(`accepts at most 1 arg(s), received ${args.length}`);
    const all = await connectedProxies(kube);
    if (!all) throw new Error(noIstiod);
    const pod = args[0] ? await getPod(kube, args[0]) : undefined;
    const wanted = pod ? proxyId(pod.metadata) : undefined;
    const proxies = all.filter(({ proxy }) =>
      wanted ? proxy === wanted : !kube.namespaceGiven || proxy.endsWith(`.${kube.namespace}`),
    );
    if (wanted && proxies.length === 0) throw new Error(`${wanted} has no proxy that is connected to istiod`);
    if (printStructured(context, proxies)) return;

    const verbose = flags.int('verbosity') > 0;
    const header = verbose ? [...configTypes, 'ISTIOD', 'VERSION'] : ['ISTIOD', 'VERSION', 'SUBSCRIBED TYPES'];
    const rows = proxies.map(({ proxy, status, pushedAt, istiod }): Row => {
      if (!verbose) return [proxy, 'Kubernetes', istiod, version, `${configTypes.length} (${configTypes})`];
      const states = configTypes.map(() => `${status} (${humanDuration(kube.io.clock.now() - pushedAt)})`);
      return [proxy, 'Kubernetes', ...states, istiod, version];
    });
    if (wanted) {
      const verdict = proxies[0]?.status === 'SYNCED' ? 'Match' : "Don't Match";
      kube.out(`Clusters ${verdict}\nListeners ${verdict}\nRoutes ${verdict}\n`);
    } else {
      kube.out(table([['NAME', 'CLUSTER', ...header], ...rows]));
    }
    for (const { proxy, error } of proxies) {
      if (error) kube.err(`${proxy}: ${printable(error)}\n`);
    }
  },
};
