// The value of BASH_COMMAND: a command before expansion, formatted as bash prints it.

import type { CommandNode, Redirection } from 'unbash';

function redirectionText(node: Redirection, source: string): string {
  const text = source.slice(node.pos, node.end);
  if (node.type === 'HereDoc') return text;
  const { operator, target } = node;
  const descriptor = text.slice(0, text.indexOf(operator)) || ({ '>&': '1', '<&': '0' }[operator as string] ?? '');
  return `${descriptor}${operator}${operator.endsWith('&') ? '' : ' '}${target?.text}`;
}

export function commandText(node: CommandNode, source: string): string {
  const text = source.slice(node.pos, node.end);
  if (node.type === 'Subshell') return `( ${text.slice(1, -1).trim()} )`;
  if (node.type !== 'Command') return text;
  const words = [...node.prefix.filter((each) => each.type === 'Assignment'), node.name ?? [], ...node.args].flat();
  return [...words.map((word) => word.text), ...node.redirects.map((each) => redirectionText(each, source))].join(' ');
}
