// Compiles nftables commands to one netlink transaction, as `nft -f` does, so that a Docker host needs no nft.
//
// Invariant: the kernel ends up with what nft would have given it, except for the comments of tables and sets; other
// syntax is an error, never ignored.

import { batch, encode, list, type Message, message } from './netlink.ts';
import { compileRule } from './rule.ts';
import { type Command, unsupported } from './script.ts';
import { declareSet } from './sets.ts';
import { commentData, element } from './values.ts';

const hooks: Record<string, number> = { prerouting: 0, input: 1, forward: 2, output: 3, postrouting: 4 };
/** An attribute holds at most 64 KiB. Even, so that the bounds of an interval stay together. */
const elementsPerMessage = 100;
/** Accept is the kernel's default policy. */
const baseChainSyntax = /^type (?<type>\w+) hook (?<hook>\w+) priority (?<priority>-?\d+)(?:; policy accept)?$/;
const commentedRule = /^(?<statements>.*) comment "(?<comment>[^"]*)"$/;

/** The sequence number in an error from the kernel is the position of the command, counted from 1. */
export function compile(commands: readonly Command[]): Buffer {
  let sets = 0;
  return batch(commands.map((command) => messagesOf(command, () => ++sets)));
}

function messagesOf(command: Command, nextSetId: () => number): Message[] {
  const { verb, kind, table, name, body } = command;
  if (verb === 'flush') return [message('delete', 'rule', { table, chain: kind === 'chain' ? name : undefined })];
  switch (kind) {
    case 'table':
      return [message(verb, kind, { name: table })];
    case 'chain':
      return [message(verb, kind, { table, name, ...(body && baseChain(body)) })];
    case 'set':
      if (verb === 'delete') return [message(verb, kind, { table, name })];
      return [message(verb, kind, { table, name, ...declareSet(body), id: nextSetId() })];
    case 'element':
      return [message(verb, 'elements', { table, set: name, elements: list([element(body)]) })];
    case 'rule':
      return ruleMessages(command, nextSetId);
  }
}

function baseChain(text: string) {
  const { type, hook = '', priority } = baseChainSyntax.exec(text)?.groups ?? {};
  return { type, hook: encode('hook', { number: hooks[hook] ?? unsupported(text), priority: Number(priority) }) };
}

function ruleMessages({ table, name: chain, body }: Command, nextSetId: () => number): Message[] {
  const { statements = body, comment } = commentedRule.exec(body)?.groups ?? {};
  const messages: Message[] = [];
  const expressions = compileRule(statements, ({ declaration, elements }) => {
    // The kernel replaces %d with a free number.
    const set = '__set%d';
    const setId = nextSetId();
    messages.push(message('add', 'set', { ...declaration, table, name: set, id: setId }));
    for (let at = 0; at < elements.length; at += elementsPerMessage) {
      const chunk = list(elements.slice(at, at + elementsPerMessage));
      messages.push(message('add', 'elements', { table, set, setId, elements: chunk }));
    }
    return { set, setId };
  });
  const rule = { table, chain, expressions: list(expressions), userData: commentData(comment) };
  return [...messages, message('add', 'rule', rule)];
}
