// Compiles the statements of one nftables rule to the kernel's expressions. `nft --debug=netlink` shows the same for
// any rule.

import { type Attributes, bigEndian, expression, type Fields, hostEndian, NFPROTO_IPV4 } from './netlink.ts';
import { unsupported } from './script.ts';
import { type AnonymousSet, addressMap, addressSet, ctStateSet, portSet, rangeMap } from './sets.ts';
import { addressRange, ctState, data, literal, verdict } from './values.ts';

/** Creates a set for this rule, and returns how a lookup refers to it. */
export type DefineSet = (set: AnonymousSet) => Fields<'lookup'>;

const NFT_REG_VERDICT = 0;
const NFT_REG32_00 = 8;
const NFT_PAYLOAD_NETWORK_HEADER = 1;
const NFT_PAYLOAD_TRANSPORT_HEADER = 2;
const NFT_META_MARK = 3;
const NFT_META_IIFNAME = 6;
const NFT_META_OIFNAME = 7;
const NFT_META_SKUID = 10;
const NFT_META_SKGID = 11;
const NFT_META_L4PROTO = 16;
const NFT_META_PRANDOM = 24;
const NFT_CT_STATE = 0;
const IFNAMSIZ = 16;
const NFT_LOOKUP_F_INV = 1;
const NFT_DYNSET_OP_UPDATE = 1;
const NFT_NAT_DNAT = 1;
const NF_NAT_RANGE_PROTO_SPECIFIED = 0x2;
const NF_NAT_RANGE_PROTO_RANDOM_FULLY = 0x10;
const NFT_REJECT_ICMP_UNREACH = 0;
const ICMP_PORT_UNREACH = 3;

// Every statement reads and writes the first register.
const source = NFT_REG32_00;
const destination = NFT_REG32_00;

type Loader = 'payload' | 'meta' | 'ct';

const selectors: Record<string, [Loader, Fields<Loader>]> = {
  'ip saddr': ['payload', { base: NFT_PAYLOAD_NETWORK_HEADER, offset: 12, length: 4 }],
  'ip daddr': ['payload', { base: NFT_PAYLOAD_NETWORK_HEADER, offset: 16, length: 4 }],
  'th dport': ['payload', { base: NFT_PAYLOAD_TRANSPORT_HEADER, offset: 2, length: 2 }],
  'meta l4proto': ['meta', { key: NFT_META_L4PROTO }],
  'meta mark': ['meta', { key: NFT_META_MARK }],
  'meta skuid': ['meta', { key: NFT_META_SKUID }],
  'meta skgid': ['meta', { key: NFT_META_SKGID }],
  'meta random': ['meta', { key: NFT_META_PRANDOM }],
  iifname: ['meta', { key: NFT_META_IIFNAME }],
  oifname: ['meta', { key: NFT_META_OIFNAME }],
  'ct state': ['ct', { key: NFT_CT_STATE }],
};

/** `index`: the position in a concatenation. */
function load(selector: string, index = 0): Attributes {
  const [name, fields] = selectors[selector] ?? unsupported(selector);
  return expression(name, { ...fields, destination: destination + index });
}

/** `not`: the operator "!=", or empty for equality. */
const compare = (value: Buffer, not = '') => expression('cmp', { source, operator: not ? 1 : 0, data: data(value) });
const lookup = (set: Fields<'lookup'>, not = '') =>
  expression('lookup', { source, ...set, flags: not ? NFT_LOOKUP_F_INV : 0 });
const lookupVerdict = (map: Fields<'lookup'>) => lookup({ ...map, destination: NFT_REG_VERDICT });
const equals = (selector: string, value: string) => [load(selector), compare(literal(value))];
/** Computes (register & mask) ^ xor. */
const bitwise = (mask: Buffer, xor = hostEndian(0)) =>
  expression('bitwise', { source, destination, length: 4, mask: data(mask), xor: data(xor) });

/** The first pattern that matches the start of the remaining text applies. */
const statements: Record<string, (groups: [string, string, string], define: DefineSet) => Attributes[]> = {
  '(\\w+ \\w+(?: \\. \\w+ \\w+)*)( vmap)? @(\\S+)': ([key, isMap, set]) => [
    ...key.split(' . ').map(load),
    isMap ? lookupVerdict({ set }) : lookup({ set }),
  ],
  '(ip [sd]addr) vmap \\{([^}]*)\\}': ([selector, choices], define) => [
    load(selector),
    lookupVerdict(define(addressMap(choices))),
  ],
  '(ip [sd]addr)( !=)? \\{([^}]*)\\}': ([selector, not, addresses], define) => [
    load(selector),
    lookup(define(addressSet(addresses)), not),
  ],
  '(ip [sd]addr)( !=)? (\\S+/\\d+)': ([selector, not, cidr]) => {
    const { start, end } = addressRange(cidr);
    const netmask = 2 ** 32 - (end - start);
    return [load(selector), bitwise(bigEndian(netmask)), compare(bigEndian(start), not)];
  },
  'th dport \\{([^}]*)\\}': ([ports], define) => [load('th dport'), lookup(define(portSet(ports)))],
  '(ip [sd]addr|meta l4proto|th dport) (\\S+)': ([selector, value]) => equals(selector, value),
  '(tcp|udp|sctp) dport (\\d+|\\{[^}]*\\})': ([protocol, ports], define) =>
    compileRule(`meta l4proto ${protocol} th dport ${ports}`, define),
  '(meta sk[ug]id) (\\d+)': ([selector, id]) => [load(selector), compare(hostEndian(Number(id)))],
  '([io]ifname)( !=)? "(\\w{1,15})"': ([selector, not, name]) => [
    load(selector),
    compare(Buffer.from(name.padEnd(IFNAMSIZ, '\0')), not),
  ],
  'ct state( !=)? \\{([^}]*)\\}': ([not, states], define) => [
    load('ct state'),
    lookup(define(ctStateSet(states)), not),
  ],
  'ct state ([a-z,]+)': ([states]) => {
    const mask = states.split(',').reduce((bits, name) => bits | ctState(name), 0);
    return [load('ct state'), bitwise(hostEndian(mask)), compare(hostEndian(0), '!=')];
  },
  'meta mark & (0x[\\da-f]+) == 0': ([bits]) => [
    load('meta mark'),
    bitwise(hostEndian(Number(bits))),
    compare(hostEndian(0)),
  ],
  'meta mark set meta mark (or|xor) (0x[\\da-f]+)': ([operator, bits]) => [
    load('meta mark'),
    bitwise(hostEndian(operator === 'or' ? ~Number(bits) : ~0), hostEndian(Number(bits))),
    expression('meta', { key: NFT_META_MARK, source }),
  ],
  'meta random vmap \\{([^}]*)\\}': ([choices], define) => [
    load('meta random'),
    lookupVerdict(define(rangeMap(choices))),
  ],
  'update @(\\S+) \\{ ([^}]*) \\}': ([set, selector]) => [
    load(selector),
    expression('dynset', { set, operation: NFT_DYNSET_OP_UPDATE, source }),
  ],
  'dnat to (\\S+):(\\d+)': ([address, port]) => [
    expression('immediate', { destination, data: data(literal(address)) }),
    expression('immediate', { destination: destination + 1, data: data(literal(port)) }),
    expression('nat', { type: NFT_NAT_DNAT, family: NFPROTO_IPV4, addressMin: source, portMin: source + 1 }),
  ],
  'redirect to :(\\d+)': ([port]) => [
    expression('immediate', { destination, data: data(literal(port)) }),
    expression('redir', { portMin: source, flags: NF_NAT_RANGE_PROTO_SPECIFIED }),
  ],
  'masquerade fully-random': () => [expression('masq', { flags: NF_NAT_RANGE_PROTO_RANDOM_FULLY })],
  masquerade: () => [expression('masq', {})],
  reject: () => [expression('reject', { type: NFT_REJECT_ICMP_UNREACH, icmpCode: Buffer.of(ICMP_PORT_UNREACH) })],
  '(accept|drop|return|(?:jump|goto) \\S+)': ([text]) => [
    expression('immediate', { destination: NFT_REG_VERDICT, data: verdict(text) }),
  ],
};
const grammar = Object.entries(statements).map(([pattern, emit]) => ({
  pattern: new RegExp(`^${pattern}(?: |$)`),
  emit,
}));

export function compileRule(text: string, define: DefineSet): Attributes[] {
  if (text === '') return [];
  for (const { pattern, emit } of grammar) {
    const [matched, first = '', second = '', third = ''] = pattern.exec(text) ?? [];
    if (matched) return [...emit([first, second, third], define), ...compileRule(text.slice(matched.length), define)];
  }
  return unsupported(text);
}
