// `drydock pair`: prompts for the code that an agent prints, and pairs this machine with it.

import { once } from 'node:events';
import { createInterface } from 'node:readline/promises';
import { ScaledClock } from '../base/env/scaled-clock.ts';
import { agentAddress, agentsFile, pairWithAgent } from './bridge/docker/agent/agents.ts';

export async function pair(text: string): Promise<void> {
  const address = agentAddress(text);
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  const code = await Promise.race([
    terminal.question(`The code that drydock agent shows at ${address}: `),
    once(terminal, 'close').then(() => ''),
  ]);
  terminal.close();
  if (code.trim() === '') throw new Error('no code was entered');
  const clock = new ScaledClock();
  await pairWithAgent(agentsFile(), address, code, clock).finally(() => clock.close());
  console.log('Paired. To add its engine as a node, reload the page and choose "Add a Docker host".');
}
