// The flags that control downloads from registries.

import type { Flags } from '../base/command/flags.ts';
import { readMirror } from './bridge/outbound/mirrors.ts';

export function readOutboundFlags(flags: Flags) {
  const mirrors = flags
    .list('registry-mirror')
    .filter(Boolean)
    .map((text) => {
      const mirror = readMirror(text);
      if (mirror) return mirror;
      throw new Error(`--registry-mirror must be https://HOST or REGISTRY=https://HOST, not "${text}"`);
    });
  return { allow: flags.list('allow'), offline: flags.bool('offline'), mirrors, env: process.env };
}
