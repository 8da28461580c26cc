// A stand-in for Istio's tcp-echo-server: it returns each line with a prefix. Arguments: PORT[,PORT...] PREFIX.

import { concat, toBytes } from '../../base/lib/encoding/bytes.ts';
import type { Program } from '../addon.ts';

const maxLineLength = 2 ** 20;
const maxLoggedBytes = 1024;
const lineFeed = 10;

export const runTcpEcho: Program = async (_, host) => {
  const args = host.command.length > 1 ? host.command.slice(1) : ['9000', 'hello'];
  const [ports = '', prefix = ''] = args;
  if (args.length !== 2 || !/^\d+(,\d+)*$/.test(ports)) throw new Error('usage: tcp-echo PORT[,PORT...] PREFIX');
  for (const port of ports.split(',')) {
    await host.accept(Number(port), ({ readable, writable }) => {
      readable
        .pipeThrough(prefixLines(prefix, host.log))
        .pipeTo(writable)
        .catch(() => {}); // the client reset the connection
    });
    host.log(`listening on :${port}, prefix: ${prefix}`);
  }
};

function prefixLines(prefix: string, log: (line: string) => void) {
  let pending = new Uint8Array();
  return new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, output) {
      pending = concat([pending, chunk]);
      for (let end = pending.indexOf(lineFeed); end >= 0; end = pending.indexOf(lineFeed)) {
        log(`request: ${new TextDecoder().decode(pending.subarray(0, Math.min(end, maxLoggedBytes)))}`);
        output.enqueue(concat([toBytes(`${prefix} `), pending.subarray(0, end + 1)]));
        pending = pending.subarray(end + 1);
      }
      if (pending.length > maxLineLength) throw new Error('line too long');
    },
  });
}
