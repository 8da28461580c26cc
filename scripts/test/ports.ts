// Gives concurrent steps their own ports, below the ephemeral range: a step may bind its port minutes later.

import { createServer } from 'node:net';

const reserved = new Set<number>();

const isTaken = (port: number) =>
  new Promise<boolean>((resolve) => {
    const server = createServer().on('error', () => resolve(true));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(false)));
  });

/** Calls `work` with the first of two free ports. */
export async function withPorts<T>(work: (port: number) => Promise<T>): Promise<T> {
  for (let port = Number(process.env.E2E_PORT || 4174); ; port += 10) {
    if (reserved.has(port)) continue;
    reserved.add(port);
    try {
      if (!(await isTaken(port)) && !(await isTaken(port + 1))) return await work(port);
    } finally {
      reserved.delete(port);
    }
  }
}
