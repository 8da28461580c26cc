import type { Plugin } from 'vite';

export function previewFrame(): Plugin;
