// `istioctl dashboard`: opens the page's views of the mesh in place of third-party dashboards.

import { meshConfigMap } from '../../../addons/istio/api/index.ts';
import { bool, int, text } from '../../../command/flags.ts';
import type { Command } from '../../../kubectl/cli/command.ts';
import { readSetting } from './client.ts';

const views = {
  Grafana: 'graph',
  Jaeger: 'traces',
  Kiali: 'graph',
  Prometheus: 'graph',
  SkyWalking: 'traces',
  Zipkin: 'traces',
} as const;
const titles = { graph: 'service graph', traces: 'trace view' };

const ignoredFlags = [
  text('address', 'Has no effect'),
  int('port', 'Has no effect', { short: 'p' }),
  int('ui-port', 'Has no effect'),
  bool('browser', 'Has no effect'),
];

export const dashboard: Command = {
  use: 'dashboard',
  aliases: ['dash', 'd'],
  short: "Open the page's service graph or trace view",
  flags: ignoredFlags,
  commands: Object.entries(views).map(
    ([product, view]): Command => ({
      use: product.toLowerCase(),
      short: `Open the ${titles[view]}`,
      flags: ignoredFlags,
      async run({ kube, flags }) {
        await readSetting(kube, meshConfigMap);
        if (!kube.io.showView) throw new Error('dashboards are available only in the page');
        for (const { name } of ignoredFlags) if (flags.changed(name)) kube.err(`Warning: --${name} has no effect\n`);
        kube.io.showView('mesh', view);
        kube.out(`Opened Drydock's ${titles[view]}. ${product} itself does not run in this cluster.\n`);
        if (product === 'Prometheus')
          kube.out(
            "For a proxy's metrics, run: kubectl exec POD -c istio-proxy -- pilot-agent request GET stats/prometheus\n",
          );
      },
    }),
  ),
};
