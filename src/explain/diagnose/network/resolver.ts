// What keeps a pod from resolving any name of the cluster: its resolver configuration, or the path to cluster DNS.

import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import type { Cause } from '../../causes/cause.ts';
import { ranked } from '../../causes/ranking.ts';
import { type ClusterReader, find, keyOf } from '../../cluster-reader.ts';
import { field, record } from '../../observation.ts';
import { causesOf, type Rule } from '../../rules/rule.ts';
import { avoidsClusterDns, dnsCauses, showResolver } from './dns-causes.ts';
import { defectIn, effectOf, objectList, readyField, unreadySince } from './observations.ts';
import { type PacketLoss, packetLoss } from './packet-loss.ts';
import { blockedByPolicy } from './policy-check.ts';

export const resolverFile = (pod: Pod, lines: readonly string[]) =>
  record(pod, `/etc/resolv.conf has: ${lines.join('; ') || 'no such line'}`, showResolver(keyOf(pod)));

const dnsService = (reader: ClusterReader) =>
  find<Service>(reader, { kind: 'Service', namespace: 'kube-system', name: 'kube-dns' });

const dnsPods = async (reader: ClusterReader) =>
  (await reader.list<Pod>('Pod', 'kube-system')).filter((pod) => pod.metadata.labels?.['k8s-app'] === 'kube-dns');

export const dnsServers = async (reader: ClusterReader) => (await dnsPods(reader)).filter(isReady);

export async function lostQueries(reader: ClusterReader, pod: Pod): Promise<PacketLoss | undefined> {
  const loss = await packetLoss(reader, pod, await dnsServers(reader));
  if (!loss || loss.affects === 'large packets') return undefined;
  return dnsCauses.dnsQueriesLost({ ...effectOf(loss), affects: loss.affects });
}

const usesOtherResolver: Rule<Pod> = async (reader, pod) => {
  const dns = await dnsService(reader);
  const { hostNetwork, dnsPolicy = 'ClusterFirst', dnsConfig } = pod.spec;
  const { nameservers } = (await reader.inspect(pod)) ?? {};
  const clusterDns = dns?.spec.clusterIP ?? '';
  const usesOther = nameservers
    ? dns && !nameservers.includes(clusterDns)
    : avoidsClusterDns({ dnsPolicy, hostNetwork }) && !dnsConfig?.nameservers?.includes(clusterDns);
  if (!usesOther) return undefined;
  const lines = nameservers?.map((each) => `nameserver ${each}`);
  const place = defectIn(pod, field(pod, 'spec.dnsPolicy', dnsPolicy), ...(lines ? [resolverFile(pod, lines)] : []));
  const settings = { dnsPolicy, hostNetwork, nameservers, clusterDns };
  return dnsCauses.resolverIsNotClusterDns({ ...place, ...settings, obstacle: 'resolver' });
};

/** A pod that reports no nameservers may be on a hollow node, which needs no DNS pod. */
const lacksDnsServer: Rule<Pod> = async (reader, pod) => {
  const dns = await dnsService(reader);
  const pods = await dnsPods(reader);
  if (!dns || pods.some(isReady) || !(await reader.inspect(pod))?.nameservers) return undefined;
  const seen = pods[0]
    ? readyField(pods[0])
    : objectList('pods', 'kube-system', await reader.list('Pod', 'kube-system'));
  return dnsCauses.clusterDnsUnready({ object: keyOf(dns), evidence: [seen], since: unreadySince(pods) });
};

const losesAllQueries: Rule<Pod> = async (reader, pod) => {
  const loss = await lostQueries(reader, pod);
  return loss?.affects === 'everything' ? loss : undefined;
};

const queriesBlocked: Rule<Pod> = async (reader, pod) => {
  const servers = await dnsServers(reader);
  const [first, ...others] = await Promise.all(
    servers.map((server) => blockedByPolicy(reader, pod, server, [{ port: 53, protocol: 'UDP' }])),
  );
  if (!first?.object || !others.every(Boolean)) return undefined;
  return dnsCauses.dnsQueriesBlocked({ ...effectOf({ ...first, isAdviceWithheld: true }), object: first.object });
};

export const resolverRules = [usesOtherResolver, lacksDnsServer, losesAllQueries, queriesBlocked];

export const resolverFault = async (reader: ClusterReader, pod: Pod): Promise<Cause | undefined> =>
  ranked(await causesOf(reader, 'resolver', pod))[0];
