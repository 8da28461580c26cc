// `istioctl dashboard`: opens the page's views of the mesh in place of third-party dashboards, or Prometheus.

import { meshConfigMap } from '../../../addons/istio/api/index.ts';
import { addonClient, listAddons } from '../../../addons/manager/operations.ts';
import { prometheus } from '../../../addons/prometheus/addon.ts';
import { bool, int, text } from '../../../base/command/flags.ts';
import type { Command } from '../../../tools/kubectl/cli/command.ts';
import type { Kube } from '../../../tools/kubectl/kube.ts';
import { apiFetch, readSetting } from './client.ts';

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

/** Resolves with false if that add-on is not enabled. */
async function openPrometheus(kube: Kube): Promise<boolean> {
  const [report] = await listAddons(addonClient(apiFetch(kube)), [prometheus]);
  if (!report?.enabled || !prometheus.web) return false;
  kube.io.previewService?.(prometheus.web);
  kube.out('Opened Prometheus in the preview\n');
  return true;
}

export const dashboard: Command = {
  use: 'dashboard',
  aliases: ['dash', 'd'],
  short: "Open the page's service graph or trace view",
  flags: ignoredFlags,
  commands: Object.entries(views).map(
    ([product, view]): Command => ({
      use: product.toLowerCase(),
      short: `Open ${product === 'Prometheus' ? 'Prometheus, or without that add-on ' : ''}the ${titles[view]}`,
      flags: ignoredFlags,
      async run({ kube, flags }) {
        await readSetting(kube, meshConfigMap);
        if (!kube.io.showView) throw new Error('dashboards are available only in the page');
        for (const { name } of ignoredFlags) if (flags.changed(name)) kube.err(`Warning: --${name} has no effect\n`);
        if (product === 'Prometheus' && (await openPrometheus(kube))) return;
        kube.io.showView('mesh', view);
        const absence =
          product === 'Prometheus'
            ? 'For Prometheus itself, run: addons enable prometheus'
            : `${product} itself does not run in this cluster.`;
        kube.out(`Opened Drydock's ${titles[view]}. ${absence}\n`);
      },
    }),
  ),
};
