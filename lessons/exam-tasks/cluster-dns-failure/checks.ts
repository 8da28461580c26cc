import { parseCorefile, zoneOf } from '../../../src/addons/coredns/corefile.ts';
import type { Look } from '../../../src/lessons/check.ts';
import { all, criterion, must, read, rolledOut, same, saved } from '../../_helpers/criteria.ts';
import { selectsOnly } from '../../_helpers/network.ts';

const domain = 'cluster.local';
const nslookupAnswer = /Name:\s*(?<name>\S+?)\.?\s+Address[ \d]*:\s*(?<address>\S+)/g;

const inKubeSystem = (look: Look): Look => ({ ...look, values: { ns: 'kube-system' } });

/** The nameserver that kubelets give to pods by default: address 10 of the Service subnet. */
const nameserver = ({ cluster }: Look) => cluster.config.networking.serviceSubnet.replace(/\d+\/\d+$/, '10');

async function clientIsUnchanged(look: Look): Promise<void> {
  const { dnsPolicy, dnsConfig, hostAliases, nodeName } = (await read(look, 'Pod', 'client')).spec;
  must(dnsPolicy === 'ClusterFirst' && !dnsConfig && !hostAliases, 'The pod client has DNS settings of its own.');
  const configz = await look.get<{ kubeletconfig: { clusterDNS?: string[]; clusterDomain?: string } }>(
    `/api/v1/nodes/${nodeName}/proxy/configz`,
  );
  same(`clusterDomain of the kubelet on ${nodeName}`, configz?.kubeletconfig.clusterDomain, domain);
  same(`clusterDNS of the kubelet on ${nodeName}`, configz?.kubeletconfig.clusterDNS?.join(', '), nameserver(look));
}

export const checks = {
  service: criterion(async (look) => {
    const system = inKubeSystem(look);
    await selectsOnly(system, 'kube-dns', await rolledOut(system, 'coredns'));
    const { clusterIP, ports = [] } = (await read(system, 'Service', 'kube-dns')).spec;
    same('The cluster IP of kube-dns', clusterIP, nameserver(look));
    const slices = await all(system, 'EndpointSlice', { matchLabels: { 'kubernetes.io/service-name': 'kube-dns' } });
    for (const protocol of ['UDP', 'TCP']) {
      const port = ports.find((each) => each.protocol === protocol && each.port === 53);
      must(port, `The Service kube-dns has no port 53/${protocol}.`);
      const target = slices.flatMap((each) => each.ports ?? []).find(({ name = '' }) => name === (port.name ?? ''));
      same(`The ${protocol} target port of kube-dns`, target?.port, 53);
    }
  }),
  zone: criterion(async (look) => {
    const blocks = parseCorefile((await read(inKubeSystem(look), 'ConfigMap', 'coredns')).data?.Corefile ?? '');
    // The most specific server block gets the query. '' is the root zone.
    const [block] = [domain, 'local', ''].flatMap((zone) => blocks.filter(({ zones }) => zones.includes(zone)));
    const plugin = block?.plugins.find(({ name }) => name === 'kubernetes');
    must(block && plugin, `No server block with the kubernetes plugin gets the queries for ${domain}.`);
    const zones = plugin.args.length > 0 ? plugin.args.map(zoneOf) : block.zones;
    must(zones.includes(domain), `The kubernetes plugin serves "${zones.join(' ')}", not ${domain}.`);
  }),
  lookup: criterion(async (look, { ns, app }) => {
    await clientIsUnchanged(look);
    const { clusterIP = '' } = (await read(look, 'Service', app)).spec;
    const name = `${app}.${ns}.svc.${domain}`;
    const answers = [...(await saved(look, 'lookup.txt')).matchAll(nslookupAnswer)];
    must(
      answers.some(({ groups }) => groups?.name === name && groups.address === clusterIP),
      `lookup.txt has no answer from nslookup with the name ${name} and the address ${clusterIP}.`,
    );
  }),
};
