// Configuration delivery, modelled on xDS. A proxy POSTs the version that it has, which acknowledges that version. The
// controller responds when it has another one, or with 204 after `pollDuration`.

import type { ProxyConfig } from './model.ts';

export const configPath = '/config';
export const pollDuration = 15_000;

export interface ConfigRequest {
  name: string;
  version?: string;
  /** Why that version is not fully applied. */
  error?: string;
}

export interface ConfigResponse<Config = ProxyConfig> {
  version: string;
  config: Config;
}
