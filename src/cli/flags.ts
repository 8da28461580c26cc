// Flags that several subcommands share: --port, --host and --docker.

import { homedir } from 'node:os';
import { agentAddress, isAgent } from '../bridge/docker/agent/agents.ts';

export function parsePort(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65535) return Number(text);
  throw new Error(`--port must be a whole number from 0 to 65535, not "${text}"`);
}

const reasons: Record<string, string> = {
  EADDRINUSE: 'is in use: choose another with --port',
  EACCES: 'requires more privileges: choose another with --port',
};

/** Converts a failure to listen into a message for the user. */
export function listenError(error: NodeJS.ErrnoException, host: string, port: number): Error {
  const reason = reasons[error.code ?? ''];
  if (reason) return new Error(`port ${port} ${reason}`);
  if (error.code === 'EADDRNOTAVAIL' || error.code === 'ENOTFOUND')
    return new Error(`--host=${host} is not an address or a name of this machine`);
  return error;
}

const unixSocket = /^(?:unix:\/\/)?(?<path>\/.+)$/;

function socketPath(address: string): string {
  const path = unixSocket.exec(address)?.groups?.['path'];
  if (path) return path;
  throw new Error(`--docker must be a unix socket like unix:///var/run/docker.sock, not ${JSON.stringify(address)}`);
}

/** Parses --docker into unix sockets and, with `agents`, agent addresses. Throws for any other value. */
export function dockerSockets(addresses: string[], agents = false): string[] {
  const sockets = addresses
    .flatMap((each) => each.split(','))
    .map((each) => (agents && isAgent(each) ? agentAddress(each) : socketPath(each)));
  const twice = sockets.find((path, i) => sockets.indexOf(path) !== i);
  if (twice) throw new Error(`--docker names ${twice} twice`);
  return sockets;
}

/** Shells do not expand the "~" in `--flag=~/path`. */
export const expandHome = (path: string | undefined) => path?.replace(/^~(?=[/\\]|$)/, () => homedir());
