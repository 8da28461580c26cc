// Compiles the statements of one nftables rule to the kernel's expressions. `nft --debug=netlink` shows the same for
// any rule.

import { type Attributes, bigEndian, expression, type Fields, hostEndian, NFPROTO_IPV4 } from './netlink.ts';
import { unsupported } from './script.ts';
import { type AnonymousSet, cidrSet, integerMap } from './sets.ts';
import { data, literal, range, verdict } from './values.ts';

/** Creates a set for this rule, and returns how a lookup refers to it. */
export type DefineSet = (set: AnonymousSet) => Fields<'lookup'>;

const NFT_REG_VERDICT = 0;
const NFT_REG32_00 = 8;
const NFT_PAYLOAD_NETWORK_HEADER = 1;
const NFT_PAYLOAD_TRANSPORT_HEADER = 2;
const NFT_META_MARK = 3;
const NFT_META_L4PROTO = 16;
const NFT_CT_STATE = 0;
const CT_STATE_NEW = 0x8;
const NFT_FIB_RESULT_ADDRTYPE = 3;
const NFTA_FIB_F_SADDR = 1;
const RTN_LOCAL = 2;
const NFT_NG_RANDOM = 1;
const NFT_DYNSET_OP_UPDATE = 1;
const NFT_NAT_DNAT = 1;
const NF_NAT_RANGE_PROTO_RANDOM_FULLY = 0x10;
const NFT_REJECT_ICMP_UNREACH = 0;
const ICMP_PORT_UNREACH = 3;

// Every statement reads and writes the first register.
const source = NFT_REG32_00;
const destination = NFT_REG32_00;

const selectors: Record<string, ['payload' | 'meta', Fields<'payload' | 'meta'>]> = {
  'ip saddr': ['payload', { base: NFT_PAYLOAD_NETWORK_HEADER, offset: 12, length: 4 }],
  'ip daddr': ['payload', { base: NFT_PAYLOAD_NETWORK_HEADER, offset: 16, length: 4 }],
  'th dport': ['payload', { base: NFT_PAYLOAD_TRANSPORT_HEADER, offset: 2, length: 2 }],
  'meta l4proto': ['meta', { key: NFT_META_L4PROTO }],
  'meta mark': ['meta', { key: NFT_META_MARK }],
};

/** `index`: the position in a concatenation. */
function load(selector: string, index = 0): Attributes {
  const [name, fields] = selectors[selector] ?? unsupported(selector);
  return expression(name, { ...fields, destination: destination + index });
}

const compare = (value: Buffer, { negated = false } = {}) =>
  expression('cmp', { source, operator: Number(negated), data: data(value) });
const equals = (selector: string, value: string) => [load(selector), compare(literal(value))];
/** Computes (register & mask) ^ xor. */
const bitwise = (mask: Buffer, xor = hostEndian(0)) =>
  expression('bitwise', { source, destination, length: 4, mask: data(mask), xor: data(xor) });

/** The first pattern that matches the start of the remaining text applies. */
const statements: Record<string, (groups: [string, string, string], define: DefineSet) => Attributes[]> = {
  '(\\w+ \\w+(?: \\. \\w+ \\w+)*)( vmap)? @(\\S+)': ([key, isMap, set]) => [
    ...key.split(' . ').map(load),
    expression('lookup', { source, set, destination: isMap ? NFT_REG_VERDICT : undefined }),
  ],
  '(ip [sd]addr) \\{([^}]*)\\}': ([selector, cidrs], define) => [
    load(selector),
    expression('lookup', { source, ...define(cidrSet(cidrs)) }),
  ],
  '(ip [sd]addr)( !=)? (\\S+/\\d+)': ([selector, negated, cidr]) => {
    const { start, end } = range(cidr);
    const netmask = 2 ** 32 - (end - start);
    return [load(selector), bitwise(bigEndian(netmask)), compare(bigEndian(start), { negated: Boolean(negated) })];
  },
  '(ip [sd]addr|meta l4proto) (\\S+)': ([selector, value]) => equals(selector, value),
  '(tcp|udp|sctp) dport (\\d+)': ([protocol, port]) => [
    ...equals('meta l4proto', protocol),
    ...equals('th dport', port),
  ],
  'ct state new': () => [
    expression('ct', { destination, key: NFT_CT_STATE }),
    bitwise(hostEndian(CT_STATE_NEW)),
    compare(hostEndian(0), { negated: true }),
  ],
  'fib saddr type local': () => [
    expression('fib', { destination, result: NFT_FIB_RESULT_ADDRTYPE, flags: NFTA_FIB_F_SADDR }),
    compare(hostEndian(RTN_LOCAL)),
  ],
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
  'numgen random mod (\\d+) vmap \\{([^}]*)\\}': ([modulus, choices], define) => [
    expression('numgen', { destination, modulus: Number(modulus), type: NFT_NG_RANDOM }),
    expression('lookup', { source, destination: NFT_REG_VERDICT, ...define(integerMap(choices)) }),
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
  'masquerade fully-random': () => [expression('masq', { flags: NF_NAT_RANGE_PROTO_RANDOM_FULLY })],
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
