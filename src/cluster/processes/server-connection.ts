// A process's connection to the local server: HTTP over its own WebSocket (the other end is src/cli/bridge/site/).

import { HttpClientLink } from '../../base/lib/http/http-link.ts';
import { SocketLink } from '../../base/lib/http/socket-link.ts';
import { connectToServer } from '../browser/local-server.ts';
import type { LocalServer } from '../config/plan.ts';

export interface ServerConnection {
  link: HttpClientLink;
  /** Resolves with the reason when the connection closes. */
  closed: Promise<Error>;
}

const names = { docker: 'Docker', etcd: 'etcd' };

/** Rejects if the server refuses the connection. */
export async function openServerConnection(
  { url, key }: LocalServer,
  service: 'docker' | 'etcd',
): Promise<ServerConnection> {
  const socket = connectToServer(key, `${url}/${service}`);
  const closed = new Promise<Error>((resolve) => {
    socket.addEventListener('close', ({ reason }) =>
      resolve(
        new Error(`the local server of this page ended the connection to ${names[service]}${reason && `: ${reason}`}`),
      ),
    );
  });
  const welcome = new Promise((resolve) => {
    socket.onmessage = resolve;
  });
  await Promise.race([welcome, closed.then((error) => Promise.reject(error))]);
  const link = new HttpClientLink(new SocketLink(socket as unknown as ConstructorParameters<typeof SocketLink>[0]));
  return { link, closed };
}
