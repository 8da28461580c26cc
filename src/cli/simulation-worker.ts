// A worker thread of `drydock whatif` or `drydock explore`: the counterpart of their Web Workers in workers/.

import * as Comlink from 'comlink';

const simulators = {
  whatif: async () => (await import('../experiments/whatif/experiment/create-simulator.ts')).createSimulator(),
  explore: async () => (await import('../experiments/explore/simulation/create-explorer.ts')).createProgramExplorer(),
};

export async function exposeSimulator(tool: keyof typeof simulators, port: Comlink.Endpoint): Promise<void> {
  // Unhandled rejections do not end a Web Worker either. Stopping a cluster rejects its pending requests.
  process.on('unhandledRejection', () => {});
  Comlink.expose(await simulators[tool](), port);
}
