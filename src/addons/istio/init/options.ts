// The lists that select which traffic istio-init captures. Each has a flag, a pod annotation and a mesh-wide value.

import { parseCidr } from '../../../kubernetes/api/names.ts';

export const captureFlags = {
  includeIPRanges: '-i',
  excludeIPRanges: '-x',
  includeInboundPorts: '-b',
  excludeInboundPorts: '-d',
  includeOutboundPorts: '-q',
  excludeOutboundPorts: '-o',
} as const;

export type CaptureOption = keyof typeof captureFlags;
export const captureOptions = Object.keys(captureFlags) as CaptureOption[];

const items = (list: string) => (list.trim() ? list.split(',').map((item) => item.trim()) : []);

export function parsePort(port: string): number {
  if (!/^\d+$/.test(port) || Number(port) > 65535) throw new Error(`failed parsing port '${port}'`);
  return Number(port);
}

export const parsePorts = (list: string): number[] => items(list).map(parsePort);

/** Omits IPv6 blocks, as pods have only IPv4 addresses. */
export const parseRanges = (list: string): string[] =>
  items(list).filter((cidr) => {
    const family = parseCidr(cidr)?.family;
    if (!family) throw new Error(`failed parsing cidr '${cidr}'`);
    return family === 4;
  });

/** Throws if the list is invalid. */
export function checkCaptureOption(option: CaptureOption, list: string): void {
  if (list === '*' && (option === 'includeIPRanges' || option === 'includeInboundPorts')) return;
  if (option.endsWith('Ports')) parsePorts(list);
  else parseRanges(list);
}
