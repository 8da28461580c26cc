// Applies nftables rules through the node's resident nft process (images/node/nft-server.c).

import { collect, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { Agent } from '../../machine/agent.ts';

/** Applies the script atomically, like `nft -f -`. Rejects with nft's error message. */
export async function applyNftables(agent: Agent, script: string): Promise<void> {
  const resident = agent.open(['tcp', 'path', '/run/nft.sock']);
  const output = collect(resident.stdout);
  try {
    await resident.started;
    await resident.write(toBytes(script));
    resident.end();
    await resident.result;
  } catch {
    // The resident process may have been killed from the node's shell. Retrying is safe: the connection is refused or
    // reset only if the script was not read.
    return runWithInput(agent, ['nft', '-f', '-'], script);
  }
  const reply = new TextDecoder().decode(await output);
  // The reply is a status digit, followed by the error message if there is one.
  if (reply !== '0') throw new RuntimeError('InvalidArgument', `nft: ${reply.slice(1).trim() || 'it has ended'}`);
}

/** Runs a program on the node with this stdin. Rejects with its stderr if it fails. */
export async function runWithInput(agent: Agent, command: string[], input: string): Promise<void> {
  const stream = agent.exec({ command, env: ['PATH=/usr/sbin:/usr/bin:/sbin:/bin'], stdin: true });
  const output = new Response(stream.stderr).text();
  await stream.write(toBytes(input));
  stream.end();
  const end = await stream.result;
  if (end.get('exit') !== '0') throw new RuntimeError('InvalidArgument', `${command[0]}: ${(await output).trim()}`);
}
