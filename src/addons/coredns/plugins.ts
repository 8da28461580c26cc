// The plugins of a server block, asked in CoreDNS's own order until one answers. Upstream: coredns.io/plugins.

import { wildcardDnsAddress } from '../../lib/wildcard-dns.ts';
import type { Directive, ServerBlock } from './corefile.ts';
import { zoneOf } from './corefile.ts';
import { KubernetesRecords, type Objects } from './kubernetes.ts';
import type { Answered, Question } from './message.ts';

type Answerer = (question: Question) => Promise<Answered | undefined> | Answered | undefined;

export interface Surroundings {
  objects: Objects;
  log(line: string): void;
  /** Of the pod that has an address. */
  namespaceAt(address: string): Promise<string | undefined>;
  /** Asks another DNS server; undefined if it does not answer in time. */
  ask(server: string, question: Question): Promise<Answered | undefined>;
}

/** Plugins that change nothing here: errors are always logged, answers are never older than the objects, and changes of the Corefile are always noticed. */
const idle = new Set(['errors', 'health', 'ready', 'cache', 'loop', 'reload', 'loadbalance', 'prometheus', 'bind']);

const noWayOut = 'this cluster has no internet access: only Service and pod names resolve';

/** Who is asked first does not depend on the order in the Corefile (plugin.cfg of CoreDNS). */
const order = ['hosts', 'kubernetes', 'forward'];

/** What a server block answers. Says in the log which plugins there are not. */
export function serverOf(block: ServerBlock, around: Surroundings): (question: Question) => Promise<Answered> {
  const answerers: Answerer[] = [];
  const renames: ((name: string) => string)[] = [];
  let logs = false;
  for (const plugin of [...block.plugins].sort((a, b) => order.indexOf(a.name) - order.indexOf(b.name))) {
    if (plugin.name === 'kubernetes') answerers.push(kubernetes(plugin, around));
    else if (plugin.name === 'hosts') answerers.push(hosts(plugin));
    else if (plugin.name === 'forward') answerers.push(forward(plugin, around));
    else if (plugin.name === 'rewrite') renames.push(rewrite(plugin));
    else if (plugin.name === 'log') logs = true;
    else if (!idle.has(plugin.name)) around.log(`[WARNING] plugin/${plugin.name}: not supported, ignored`);
  }
  return async (asked) => {
    const question = { ...asked, name: renames.reduce((name, change) => change(name), asked.name) };
    let answered: Answered | undefined;
    for (const answerer of answerers) {
      answered = await answerer(question);
      if (answered) break;
    }
    answered = await followAlias(answered ?? { code: 'REFUSED', answers: [] }, question, answerers);
    if (question.name !== asked.name)
      answered = {
        ...answered,
        answers: answered.answers.map((each) => (each.name === question.name ? { ...each, name: asked.name } : each)),
      };
    if (logs) around.log(`[INFO] "${asked.type} IN ${asked.name}." ${answered.code}`);
    return answered;
  };
}

/** An ExternalName leads on to the address of what it names, where that is known. */
async function followAlias(answered: Answered, { type }: Question, answerers: readonly Answerer[]): Promise<Answered> {
  const last = answered.answers.at(-1);
  if (last?.type !== 'CNAME' || type === 'CNAME' || answered.answers.length > 8) return answered;
  const question = { name: String(last.data).toLowerCase().replace(/\.$/, ''), type };
  for (const answerer of answerers) {
    const next = await answerer(question);
    if (!next) continue;
    if (next.answers.length === 0) return answered;
    return followAlias({ ...answered, answers: [...answered.answers, ...next.answers] }, question, answerers);
  }
  return answered;
}

function kubernetes({ args, block }: Directive, { objects, namespaceAt }: Surroundings): Answerer {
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
    const asker = async () => (question.from ? namespaceAt(question.from) : undefined);
    for (const each of records) {
      const answered = each.answer(question) ?? (short ? await each.answerShort(question, asker) : undefined);
      if (answered) return answered;
    }
    return undefined;
  };
}

function hosts({ args, block }: Directive): Answerer {
  const ttl = 3600;
  const zones = args.slice(1).map(zoneOf); // the first is a file
  const rows = block.filter(([ip]) => /^\d+\./.test(ip ?? ''));
  const through = block.some(([word]) => word === 'fallthrough');
  return ({ name, type }) => {
    const isOurs = zones.length === 0 || zones.some((zone) => zone === '' || `.${name}`.endsWith(`.${zone}`));
    if (!isOurs || type === 'PTR') return undefined;
    const ips = rows.filter(([, ...names]) => names.some((each) => zoneOf(each) === name)).map(([ip = '']) => ip);
    if (ips.length > 0)
      return { code: 'NOERROR', answers: type === 'A' ? ips.map((data) => ({ name, type: 'A', ttl, data })) : [] };
    return through ? undefined : { code: 'NXDOMAIN', answers: [] };
  };
}

/** A question that is under way is not passed on again, but waits for the same answer: so one that comes back goes round once. */
function forward({ args }: Directive, { ask, log }: Surroundings): Answerer {
  const [from = '.', ...to] = args;
  const zone = zoneOf(from);
  const servers = to.filter((server) => /^\d+\.\d+\.\d+\.\d+(:\d+)?$/.test(server));
  const underWay = new Map<string, Promise<Answered>>();
  const askedAgain = new Set<string>();
  async function passOn(question: Question, key: string): Promise<Answered> {
    for (const server of servers) {
      const answered = await ask(server, question);
      if (answered) return answered;
    }
    const words = servers.length > 0 ? `${servers.join(', ')} did not respond` : noWayOut;
    if (servers.length > 0 && askedAgain.has(key))
      log(
        `[ERROR] plugin/forward: ${words} for "${question.name}", and the same query arrived again: possible forwarding loop`,
      );
    return { code: 'SERVFAIL', answers: [], words };
  }
  return (question) => {
    if (zone && question.name !== zone && !question.name.endsWith(`.${zone}`)) return undefined;
    // The node's resolver has no internet access, but these names contain their own answer.
    const { name, type } = question;
    const data = servers.length === 0 && wildcardDnsAddress(name);
    if (data) return { code: 'NOERROR', answers: type === 'A' ? [{ name, type, ttl: 30, data }] : [] };
    const key = `${question.type} ${question.name}`;
    if (underWay.has(key)) askedAgain.add(key);
    else {
      const answered = passOn(question, key).finally(() => {
        underWay.delete(key);
        askedAgain.delete(key);
      });
      underWay.set(key, answered);
    }
    return underWay.get(key);
  };
}

/** `rewrite name [exact|prefix|suffix|substring] FROM TO`. */
function rewrite({ args }: Directive): (name: string) => string {
  const words = args.filter((word) => !['stop', 'continue', 'name', 'answer', 'auto'].includes(word));
  const [how, from = '', to = ''] = words.length === 2 ? ['exact', ...words] : words;
  const [a, b] = [zoneOf(from), zoneOf(to)];
  if (how === 'suffix') return (name) => (name.endsWith(a) ? name.slice(0, -a.length) + b : name);
  if (how === 'prefix') return (name) => (name.startsWith(a) ? b + name.slice(a.length) : name);
  if (how === 'substring') return (name) => name.replaceAll(a, b);
  return (name) => (name === a ? b : name);
}
