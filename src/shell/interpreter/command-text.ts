// The value of BASH_COMMAND: a command before expansion, formatted as bash prints it.

import type { CommandNode, Redirection } from 'unbash';

const impliedDescriptors: Record<string, string> = { '>&': '1', '<&': '0' };

function redirectionText(node: Redirection, source: string): string {
  const text = source.slice(node.pos, node.end);
  if (node.type === 'HereDoc') return text;
  const { operator, target } = node;
  const descriptor = text.slice(0, text.indexOf(operator)) || impliedDescriptors[operator] || '';
  const space = operator.endsWith('&') ? '' : ' ';
  return `${descriptor}${operator}${space}${target?.text}`;
}

export function commandText(node: CommandNode, source: string): string {
  const text = source.slice(node.pos, node.end);
  if (node.type === 'Subshell') return `( ${text.slice(1, -1).trim()} )`;
  if (node.type !== 'Command') return text;
  const assignments = node.prefix.filter((each) => each.type === 'Assignment');
  const name = node.name ? [node.name] : [];
  const words = [...assignments, ...name, ...node.args].map((word) => word.text);
  const redirections = node.redirects.map((each) => redirectionText(each, source));
  return [...words, ...redirections].join(' ');
}
