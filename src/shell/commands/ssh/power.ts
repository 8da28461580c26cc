// reboot, poweroff, halt and shutdown, on a node.

import type { NodeClient } from '../../../cluster/node-client.ts';
import type { CommandContext } from '../../command.ts';

export const powerCommands = ['halt', 'poweroff', 'reboot', 'shutdown'];

export async function power(name: string, args: string[], { io }: CommandContext, node: NodeClient): Promise<number> {
  const isShutdown = name === 'shutdown';
  const supportedArgument = isShutdown ? /^(now|-[hHPr]|--(halt|poweroff|reboot))$/ : /^(now|-f|--force)$/;
  if (!args.every((arg) => supportedArgument.test(arg)) || (isShutdown && !args.includes('now')))
    throw new Error(`usage in Drydock: ${name}${isShutdown ? ' [-r] now' : ''}`);
  await node.fetch('/sync', { method: 'POST' });
  io.cluster?.faults.kill(node.name);
  const reboots = name === 'reboot' || args.some((arg) => /^--?r/.test(arg));
  if (reboots) io.cluster?.faults.start(node.name);
  else io.hint?.(`To start ${node.name} again, select it in the cluster view.`);
  return 0;
}
