// An HTTPS server that does not drop keep-alive connections under large requests and responses.
//
// Node reports a TLS write as complete one turn of the event loop late. If the next request arrives before that, after
// a response above the high-water mark, the HTTP server applies back pressure and pauses its parser. The parser reads
// straight from the TLS layer, which still delivers the records that it has already received, so the second record of
// the body fails with HPE_PAUSED and the connection is destroyed. Plain TCP stops reading at once and is not affected.

import type { RequestListener } from 'node:http';
import { createServer, type Server, type ServerOptions } from 'node:https';

export function createHttpsServer(options: ServerOptions, listener: RequestListener): Server {
  // Go's limit. `kubectl exec` sends its whole command in the URL.
  return createServer({ maxHeaderSize: 2 ** 20, ...options }, listener).on('secureConnection', (socket) => {
    // Adding a data listener makes Node feed the parser through the socket's stream, which buffers while paused. It is
    // removed again so that it cannot consume bytes of an upgraded connection.
    const ignore = () => {};
    socket.on('data', ignore).off('data', ignore);
  });
}
