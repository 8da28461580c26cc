import type { Service } from '../../../src/kubernetes/api/generated/types.ts';
import { all, criterion, must, rolledOut, same, saved, templateOf } from '../../_helpers/criteria.ts';
import { forwards, selectsNewPods, selectsOnly } from '../../_helpers/network.ts';
import { unchanged } from '../../_helpers/unchanged.ts';

const normalizeName = (name: string) => name.toLowerCase().replace(/\.$/, '');

export const checks = {
  service: criterion(async (look, { app = '', suffix }) => {
    await unchanged(look, 'StatefulSet', app);
    const service = `${app}-${suffix}`;
    await selectsOnly(look, service, await all(look, 'Pod', { matchLabels: { app } }));
    await selectsNewPods(look, service, { app });
    await forwards(look, service, 80, 80);
  }),
  name: criterion(async (look, { ns, app, ordinal, suffix }) =>
    same(
      'The name',
      normalizeName(await saved(look, 'name.txt')),
      `${app}-${ordinal}.${app}-${suffix}.${ns}.svc.cluster.local`,
    ),
  ),
  resolver: criterion(async (look, { ns, ndots, domain = '' }) => {
    const { dnsConfig = {}, dnsPolicy, hostNetwork } = (await templateOf(look, 'client')).pod;
    const searches = dnsConfig.searches?.map(normalizeName) ?? [];
    must(searches.includes(domain), `dnsConfig.searches is ${JSON.stringify(searches)}, without ${domain}.`);
    const domains = [domain, `${ns}.svc.cluster.local`, 'svc.cluster.local', 'cluster.local'];
    const dns = await look.get<Service>('/api/v1/namespaces/kube-system/services/kube-dns');
    const extraSearches = searches.filter((each) => !domains.includes(each));
    const extraServers = (dnsConfig.nameservers ?? []).filter((each) => each !== dns?.spec.clusterIP);
    const extraOptions = (dnsConfig.options ?? []).filter(({ name, value }) => name !== 'ndots' || value !== ndots);
    const extra = [...extraSearches, ...extraServers, ...extraOptions.map(({ name }) => name)];
    must(extra.length === 0, `dnsConfig also adds ${extra.join(', ')}.`);
    must(!hostNetwork || dnsPolicy !== 'ClusterFirst', "With hostNetwork, the pods get the node's DNS settings.");
    await rolledOut(look, 'client');
  }),
};
