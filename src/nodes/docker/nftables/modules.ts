// Keeps the optional kernel modules that a Docker node's rules need to a minimum. The generators write upstream's
// rules, which learners read on Linux nodes. Docker Desktop's kernel may lack nft_numgen and nft_fib_ipv4, and
// nft_counter is optional before Linux 5.17.

import { type Command, split } from './script.ts';

const randomChoice = /numgen random mod \d+ vmap \{(?<choices>[^}]*)\}/;
const localAddress = /fib (?<field>[sd]addr) type(?<not> !=)? local/;
/** Nothing on a Docker node reads a counter. */
const counter = /(?<![^ ])counter (?=accept|drop|return|redirect)/;
const randomValues = 2 ** 32;

/** The modules that remain, by the syntax that needs them. */
const modules: Record<string, RegExp> = {
  nft_chain_nat: /^type nat /,
  nft_ct: /\bct state /,
  nft_masq: /(^| )masquerade( |$)/,
  nft_nat: /\bdnat to /,
  nft_redir: /\bredirect to /,
  nft_reject_ipv4: /(^| )reject( |$)/,
};

/** Gives each of "0 : goto a, 1 : goto b" an equal range of the kernel's 32-bit random number. */
function randomRanges(choices: string): string {
  const verdicts = split(choices, ',').map((choice) => choice.replace(/^\d+ : /, ''));
  const start = (index: number) => Math.floor((index * randomValues) / verdicts.length);
  return verdicts.map((verdict, index) => `${start(index)}-${start(index + 1) - 1} : ${verdict}`).join(', ');
}

/** An equivalent command, for a network namespace that has these addresses besides the loopback's. */
export function withFewerModules(command: Command, addresses: readonly string[]): Command {
  if (command.kind !== 'rule') return command;
  const local = ['127.0.0.0/8', ...new Set(addresses)].join(', ');
  const body = command.body
    .replace(randomChoice, (_, choices: string) => `meta random vmap { ${randomRanges(choices)} }`)
    .replace(localAddress, `ip $<field>$<not> { ${local} }`)
    .replace(counter, '');
  return { ...command, body };
}

/** The optional modules that a command needs. */
export function modulesOf({ body }: Command): string[] {
  const withoutComment = body.replace(/"[^"]*"/g, '');
  return Object.keys(modules).filter((name) => modules[name]?.test(withoutComment));
}
