// The worker thread of `drydock whatif`: the counterpart of workers/whatif.ts.

import * as Comlink from 'comlink';
import { createSimulator } from '../whatif/experiment/create-simulator.ts';

export function exposeSimulator(port: Comlink.Endpoint): void {
  // Unhandled rejections do not end a Web Worker either. Stopping a cluster rejects its pending requests.
  process.on('unhandledRejection', () => {});
  Comlink.expose(createSimulator(), port);
}
