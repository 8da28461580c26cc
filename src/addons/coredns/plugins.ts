// The plugins of a server block, called in CoreDNS's order until one answers. Upstream: coredns.io/plugins.

import { wildcardDnsAddress } from '../../base/lib/wildcard-dns.ts';
import type { Directive, ServerBlock } from './corefile.ts';
import { zoneOf } from './corefile.ts';
import { KubernetesRecords, type Objects } from './kubernetes.ts';
import type { DnsResponse, Question } from './message.ts';

type Handler = (question: Question) => Promise<DnsResponse | undefined> | DnsResponse | undefined;

export interface PluginContext {
  objects: Objects;
  log(line: string): void;
  /** The namespace of the pod with this IP address. */
  namespaceAt(address: string): Promise<string | undefined>;
  /** The nameservers in the pod's /etc/resolv.conf. */
  nameservers?: readonly string[];
  /** Queries another DNS server. Undefined on timeout. */
  exchange(server: string, question: Question): Promise<DnsResponse | undefined>;
}

/**
 * Plugins that are no-ops here: errors are always logged, responses are never stale, and the Corefile is always
 * reloaded.
 */
const noOpPlugins = new Set([
  'errors',
  'health',
  'ready',
  'cache',
  'loop',
  'reload',
  'loadbalance',
  'prometheus',
  'bind',
]);

const noEgress = 'this cluster has no internet access: only Service and pod names resolve';
const resolvConfPath = '/etc/resolv.conf';
const maxAliasAnswers = 8;
const ipv4WithOptionalPort = /^\d+\.\d+\.\d+\.\d+(:\d+)?$/;
/** A single label, or a name below .svc or .local. */
const nonPublicName = /^[^.]+$|\.(?:svc|local)$/;

/** The plugin order is fixed by CoreDNS's plugin.cfg, not by the Corefile. */
const order = ['hosts', 'kubernetes', 'forward'];

/** Builds the handler of a server block. Logs unsupported plugins. */
export function serverOf(block: ServerBlock, context: PluginContext): (question: Question) => Promise<DnsResponse> {
  const handlers: Handler[] = [];
  const renames: ((name: string) => string)[] = [];
  let logs = false;
  for (const plugin of [...block.plugins].sort((a, b) => order.indexOf(a.name) - order.indexOf(b.name))) {
    if (plugin.name === 'kubernetes') handlers.push(kubernetes(plugin, context));
    else if (plugin.name === 'hosts') handlers.push(hosts(plugin));
    else if (plugin.name === 'forward') handlers.push(forward(plugin, context));
    else if (plugin.name === 'rewrite') renames.push(rewrite(plugin));
    else if (plugin.name === 'log') logs = true;
    else if (!noOpPlugins.has(plugin.name)) context.log(`[WARNING] plugin/${plugin.name}: not supported, ignored`);
  }
  return async (original) => {
    const question = { ...original, name: renames.reduce((name, change) => change(name), original.name) };
    let response: DnsResponse | undefined;
    for (const handler of handlers) {
      response = await handler(question);
      if (response) break;
    }
    response = await followAlias(response ?? { code: 'REFUSED', answers: [] }, question, handlers);
    if (question.name !== original.name) {
      response = {
        ...response,
        answers: response.answers.map((each) =>
          each.name === question.name ? { ...each, name: original.name } : each,
        ),
      };
    }
    if (logs) context.log(`[INFO] "${original.type} IN ${original.name}." ${response.code}`);
    return response;
  };
}

/** Follows an ExternalName's CNAME to its address, if that resolves. */
async function followAlias(
  response: DnsResponse,
  { type }: Question,
  handlers: readonly Handler[],
): Promise<DnsResponse> {
  const last = response.answers.at(-1);
  if (last?.type !== 'CNAME' || type === 'CNAME' || response.answers.length > maxAliasAnswers) return response;
  const question = { name: String(last.data).toLowerCase().replace(/\.$/, ''), type };
  for (const handler of handlers) {
    const next = await handler(question);
    if (!next) continue;
    if (next.answers.length === 0) return response;
    return followAlias({ ...response, answers: [...response.answers, ...next.answers] }, question, handlers);
  }
  return response;
}

function kubernetes({ args, block }: Directive, { objects, namespaceAt }: PluginContext): Handler {
  const option = (name: string) => block.find(([word]) => word === name)?.[1];
  const zones = args.map(zoneOf).filter((zone) => !zone.endsWith('.arpa'));
  const records = (zones.length > 0 ? zones : ['cluster.local']).map(
    (zone) =>
      new KubernetesRecords(objects, {
        zone,
        pods: (option('pods') ?? 'disabled') !== 'disabled',
        ttl: Number(option('ttl') ?? 5),
      }),
  );
  const short = block.some(([word]) => word === 'short');
  return async (question) => {
    const clientNamespace = async () => (question.from ? namespaceAt(question.from) : undefined);
    for (const each of records) {
      let response = each.answer(question);
      if (!response && short) response = await each.answerShort(question, clientNamespace);
      if (response) return response;
    }
    return undefined;
  };
}

function hosts({ args, block }: Directive): Handler {
  const ttl = 3600;
  const zones = args.slice(1).map(zoneOf); // the first is a file
  const rows = block.map(([ip = '', ...names]) => ({ ip, names })).filter(({ ip }) => /^\d+\./.test(ip));
  const fallsThrough = block.some(([word]) => word === 'fallthrough');
  return ({ name, type }) => {
    const isOurs = zones.length === 0 || zones.some((zone) => zone === '' || `.${name}`.endsWith(`.${zone}`));
    if (!isOurs || type === 'PTR') return undefined;
    const matching = rows.filter(({ names }) => names.some((each) => zoneOf(each) === name));
    if (matching.length === 0) return fallsThrough ? undefined : { code: 'NXDOMAIN', answers: [] };
    if (type !== 'A') return { code: 'NOERROR', answers: [] };
    return { code: 'NOERROR', answers: matching.map(({ ip }) => ({ name, type: 'A', ttl, data: ip })) };
  };
}

/** Identical in-flight queries share one response, so a forwarding loop stops after one round. */
function forward({ args }: Directive, { exchange, log, nameservers = [] }: PluginContext): Handler {
  const [from = '.', ...to] = args;
  const zone = zoneOf(from);
  const servers = to
    .flatMap((server) => (server === resolvConfPath ? nameservers : server))
    .filter((server) => ipv4WithOptionalPort.test(server));
  const usesNodeResolver = !to.some((server) => ipv4WithOptionalPort.test(server));
  const inFlight = new Map<string, Promise<DnsResponse>>();
  const repeated = new Set<string>();
  async function queryUpstreams(question: Question, key: string): Promise<DnsResponse> {
    // Public DNS has no hosts with these names either. A search for a mistyped Service ends with such a query.
    const isUnknownOffline = usesNodeResolver && nonPublicName.test(question.name);
    for (const server of servers) {
      const response = await exchange(server, question);
      if (response && !(response.code === 'SERVFAIL' && isUnknownOffline)) return response;
    }
    if (isUnknownOffline) return { code: 'NXDOMAIN', answers: [] };
    const words = servers.length > 0 ? `${servers.join(', ')} did not respond` : noEgress;
    if (servers.length > 0 && repeated.has(key)) {
      log(
        `[ERROR] plugin/forward: ${words} for "${question.name}", and the same query arrived again: possible forwarding loop`,
      );
    }
    return { code: 'SERVFAIL', answers: [], words };
  }
  return (question) => {
    if (zone && question.name !== zone && !question.name.endsWith(`.${zone}`)) return undefined;
    if (usesNodeResolver) {
      // The node's resolver may have no internet access, but these names contain their own answer.
      const { name, type } = question;
      const data = wildcardDnsAddress(name);
      if (data) return { code: 'NOERROR', answers: type === 'A' ? [{ name, type, ttl: 30, data }] : [] };
    }

    const key = `${question.type} ${question.name}`;
    if (inFlight.has(key)) {
      repeated.add(key);
    } else {
      const response = queryUpstreams(question, key).finally(() => {
        inFlight.delete(key);
        repeated.delete(key);
      });
      inFlight.set(key, response);
    }
    return inFlight.get(key);
  };
}

/** `rewrite name [exact|prefix|suffix|substring] FROM TO`. */
function rewrite({ args }: Directive): (name: string) => string {
  const words = args.filter((word) => !['stop', 'continue', 'name', 'answer', 'auto'].includes(word));
  const [mode, fromWord = '', toWord = ''] = words.length === 2 ? ['exact', ...words] : words;
  const from = zoneOf(fromWord);
  const to = zoneOf(toWord);
  if (mode === 'suffix') return (name) => (name.endsWith(from) ? name.slice(0, -from.length) + to : name);
  if (mode === 'prefix') return (name) => (name.startsWith(from) ? to + name.slice(from.length) : name);
  if (mode === 'substring') return (name) => name.replaceAll(from, to);
  return (name) => (name === from ? to : name);
}
