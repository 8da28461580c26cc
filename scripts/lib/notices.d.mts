import type { Plugin } from 'vite';

export function notices(copied?: string[]): { write: Plugin; note: Plugin };
