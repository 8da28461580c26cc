// Authenticates the page to its local server (the other end is src/cli/bridge/site/browser-auth.ts).
//
// An invitation in the URL is exchanged for a key, which the browser stores and sends first on each connection.

import { storedKey } from '../storage/site/server-keys.ts';

/** The WebSocket close code for an unknown key. */
export const unknownKey = 4403;
export const unknownRemoteKey = 4404;

/** The key for `drydock up`. A plain `drydock` may serve the same origin at other times, and issues its own. */
export const dockerClusterKey = storedKey('bridge/up');

/** Removes the invitation (#bridge=...) from the URL and exchanges it for a key. Undefined if it is missing or used. */
export async function redeemInvitation(): Promise<string | undefined> {
  const invitation = /^#bridge=([\w-]+)$/.exec(location.hash)?.[1];
  if (!invitation) return undefined;
  history.replaceState(history.state, '', location.pathname + location.search);
  const response = await fetch('./bridge', { method: 'POST', body: invitation }).catch(() => undefined);
  return response?.ok ? response.text() : undefined;
}

/** The base URL of the server's WebSocket endpoints. */
export function serverAddress(suffix = ''): string {
  const address = new URL(`./bridge${suffix}`, location.href);
  address.protocol = address.protocol.replace('http', 'ws');
  address.hash = '';
  return address.href;
}

/** Connects to the server, whose first message is a welcome. */
export function connectToServer(key: string, address = serverAddress()): WebSocket {
  const socket = new WebSocket(address);
  socket.onopen = () => socket.send(key);
  return socket;
}
