// Upgrades to SPDY/3.1: exec and attach of kubectl before 1.30, and port-forward when its WebSocket is refused.
//
// Invariant: an unauthorized client gets a Status over HTTP, before the upgrade. Upstream: apimachinery's
// httpstream.Handshake and spdy/upgrade.go.

import { authorizePortForward, openClusterStream, refuse, streamKind, type Upgrade } from './cluster-stream.ts';
import { servePortForward } from './port-forward.ts';
import { commandProtocols, serveCommand } from './remote-command.ts';

export const portForwardProtocol = 'portforward.k8s.io';
const versionHeader = 'x-stream-protocol-version';

/** Handles a SPDY upgrade. Never rejects. */
export async function serveSpdy(upgrade: Upgrade): Promise<void> {
  const { target, headers, socket, head } = upgrade;
  const kind = streamKind(target);
  const protocol = negotiate(headers, kind === 'portforward' ? [portForwardProtocol] : commandProtocols);
  if (protocol instanceof Response) return refuse(socket, protocol);
  if (head.length > 0) socket.unshift(head);
  if (kind === 'portforward') {
    const refusal = await authorizePortForward(upgrade);
    if (refusal) return refuse(socket, refusal);
    switchProtocols(upgrade, protocol);
    return servePortForward(upgrade, socket);
  }
  const disconnected = new AbortController();
  const abort = () => disconnected.abort();
  socket.once('close', abort);
  const command = await openClusterStream(upgrade, target, disconnected.signal);
  if (command instanceof Response) return refuse(socket, command);
  switchProtocols(upgrade, protocol);
  return serveCommand(upgrade, protocol, command, abort);
}

/** The negotiated protocol version, or an error response. */
function negotiate(headers: Headers, supported: string[]): string | Response {
  const offered = (headers.get(versionHeader) ?? '')
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
  if (offered.length === 0) return plainTextResponse(400, 'unable to upgrade: X-Stream-Protocol-Version is required');
  // As upstream, the client's preference wins.
  const chosen = offered.find((name) => supported.includes(name));
  if (chosen) return chosen;
  const why = `client supports [${offered.join(' ')}], server accepts [${supported.join(' ')}]`;
  const refusal = plainTextResponse(403, `unable to upgrade: unable to negotiate protocol: ${why}`);
  for (const name of supported) refusal.headers.append('x-accepted-stream-protocol-versions', name);
  return refusal;
}

const plainTextResponse = (status: number, text: string): Response =>
  new Response(`${text}\n`, { status, headers: { 'content-type': 'text/plain; charset=utf-8' } });

function switchProtocols({ socket }: Upgrade, protocol: string): void {
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\nX-Stream-Protocol-Version: ${protocol}\r\n\r\n`,
  );
}
