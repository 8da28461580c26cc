import type { Installer } from '../installer.ts';

export const installers: Installer[] = [
  {
    name: 'Prometheus',
    effect:
      'The add-on prometheus is enabled, which also scrapes sidecars. Its Deployment and Service are named prometheus and are in the namespace monitoring. There is no Alertmanager or node exporter.',
    urls: /(^|\/)samples\/addons\/prometheus\.yaml$/,
    charts: ['prometheus-community.github.io/helm-charts/prometheus', 'ghcr.io/prometheus-community/charts/prometheus'],
    addon: 'prometheus',
    script: 'addons enable prometheus',
  },
];
