// Formats log records as the kubelet and crictl print them. Upstream: ReadLogs in cri-client/pkg/logs.

import { concat, toBytes } from '../../base/lib/encoding/bytes.ts';
import type { LogLine } from './runtime.ts';

const newline = 0x0a;

/** Pass it every record of one log, in order. A record that continues a partial line gets no timestamp. */
export function logFormatter(timestamps: boolean): (record: LogLine) => Uint8Array {
  let continues = false;
  return ({ timestamp, content }) => {
    const bytes = timestamps && !continues ? concat([toBytes(`${timestamp} `), content]) : content;
    continues = content.length > 0 && content.at(-1) !== newline;
    return bytes;
  };
}
