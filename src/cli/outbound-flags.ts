// The flags that control downloads from registries.

import { readMirror } from '../bridge/outbound/mirrors.ts';

export const outboundFlags = {
  allow: { type: 'string', multiple: true, default: [] as string[] },
  'registry-mirror': { type: 'string', multiple: true, default: [] as string[] },
  offline: { type: 'boolean', default: false },
} as const;

export function readOutboundFlags(values: { allow: string[]; 'registry-mirror': string[]; offline: boolean }) {
  const mirrors = values['registry-mirror'].map((text) => {
    const mirror = readMirror(text);
    if (mirror) return mirror;
    throw new Error(`--registry-mirror must be https://HOST or REGISTRY=https://HOST, not "${text}"`);
  });
  return { allow: values.allow, offline: values.offline, mirrors, env: process.env };
}
