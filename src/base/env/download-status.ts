// Reports background downloads to the UI from any thread, including the service worker and a blocked emulator.

import { siteUrl } from '../lib/manual.ts';

/** The fractions of the page's files, of the node image and of the lessons' images that are cached for offline use. */
export interface CacheProgress {
  page?: number;
  node?: number;
  lessons?: number;
}

/** Each is the cause of a failure, or '' once that has ended. */
export interface DownloadFailures {
  /** Offline caching stopped. */
  unsaved?: string;
  /** A node cannot download memory pages that it needs. */
  blocked?: string;
  /** Nodes are hollow, because the node image's manifest cannot be downloaded. */
  hollow?: string;
}

interface DownloadStatus extends CacheProgress, DownloadFailures {
  /** Caching has ended. With 'page', the lessons of the default path still need a network. */
  saved?: 'page' | 'lessons';
  /** A node has begun to download packages from this host. */
  registry?: string;
}

/** Each site at an origin has its own channel. */
function openChannel(): BroadcastChannel {
  const site = (globalThis as { registration?: { scope: string } }).registration?.scope ?? siteUrl();
  return new BroadcastChannel(`drydock/downloads ${site && new URL('./', site)}`);
}

export function reportDownload(status: DownloadStatus): void {
  const channel = openChannel();
  channel.postMessage(status);
  channel.close();
}

/** Returns a function that unsubscribes. */
export function watchDownloads(listener: (status: DownloadStatus) => void): () => void {
  const channel = openChannel();
  channel.onmessage = ({ data }) => listener(data);
  return () => channel.close();
}
