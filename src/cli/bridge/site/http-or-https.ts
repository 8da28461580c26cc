// Serves HTTP and HTTPS on one port, so that a URL typed without "https://" works.

import type { Server as HttpServer } from 'node:http';
import type { Server as HttpsServer } from 'node:https';
import { createServer, type Server } from 'node:net';

/** The first byte of a TLS connection: the handshake record type. */
const handshake = 22;

/** Dispatches each connection to `secure` or `plain` by its first byte. */
export function serveHttpOrHttps(plain: HttpServer, secure: HttpsServer): Server {
  return createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.once('readable', () => {
      const first: Buffer | null = socket.read(1);
      if (!first) return;
      socket.unshift(first);
      (first[0] === handshake ? secure : plain).emit('connection', socket);
    });
  });
}
