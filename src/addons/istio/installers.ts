import { addonLabel, managerName } from '../../kubernetes/api/addon-state.ts';
import type { Installer } from '../installer.ts';
import { version } from './images.ts';
import { downloadScript, istioctlOf, releaseFiles, sampleText } from './release/files.ts';
import { gatewayChart } from './release/gateway-chart.ts';

const repositories = [
  'blob.istio.io/istio-release/charts',
  'ghcr.io/istio/release/charts',
  // Retired, but scenarios still name them.
  'istio-release.storage.googleapis.com/charts',
  'gcr.io/istio-release/charts',
];
const charts = (...names: string[]) =>
  repositories.flatMap((repository) => names.map((name) => `${repository}/${name}`));

const dashboards = ['kiali', 'grafana', 'jaeger', 'loki'];
/** The download scripts, and the Linux archives of a release or of istioctl. */
const releaseUrls =
  /^(istio\.io\/downloadIstio(ctl)?|git\.io\/getLatestIstio|github\.com\/istio\/istio\/(.*\/release\/downloadIstio\w+\.sh|releases\/download\/[^/]+\/istio(ctl)?-[^/]+-linux[^/]*\.tar\.gz))$/;
const archiveName = /\/(?<name>istio|istioctl)-(?<release>[^/]+)-linux[^/]*$/;
const istioctlScriptName = /ctl(\.sh)?$/i;

export const installers: Installer[] = [
  {
    name: 'The Istio release',
    effect: `Its directory gets Drydock's own istioctl, profiles and main samples. They install a mesh that is compatible with Istio ${version}, whichever version was requested, and has no Envoy or ambient mode.`,
    urls: releaseUrls,
    download(url) {
      const { name, release = '' } = archiveName.exec(url)?.groups ?? {};
      if (!name) return downloadScript(istioctlScriptName.test(url));
      return name === 'istioctl'
        ? { istioctl: istioctlOf(release) }
        : releaseFiles(release, [...dashboards, 'prometheus']);
    },
  },
  {
    name: "Istio's Kiali, Grafana, Jaeger and Loki samples",
    effect: 'For the built-in service graph and traces, run: istioctl dashboard kiali',
    urls: new RegExp(`(^|/)samples/addons(/(${dashboards.join('|')})\\.yaml|/?)$`),
    unavailable: true,
    isFallback: true,
  },
  {
    name: "Istio's sample applications",
    effect: "If GitHub is unreachable, Drydock's own manifests of the main samples are used.",
    urls: /^github\.com\/istio\/istio\/.*\/samples\/(bookinfo|helloworld|httpbin|curl|sleep)\/.*\.yaml$/,
    download: (url) => sampleText(url.replace(/.*\/samples\//, '')),
    isFallback: true,
  },
  {
    name: "Istio's base chart",
    effect: `The CRDs of the add-on istio are created. They are compatible with Istio ${version}.`,
    charts: charts('base'),
    // The label and the field manager let the add-on adopt them.
    script: `set -o pipefail
kubectl get crd/gateways.networking.istio.io &> /dev/null || istioctl manifest generate |
  yq 'select(.kind == "CustomResourceDefinition") | .metadata.labels["${addonLabel}"] = "istio"' |
  kubectl create --field-manager=${managerName} -f - > /dev/null`,
  },
  {
    name: "Istio's istiod chart",
    effect: `The add-on istio is enabled, with the profile minimal unless it is already installed. It is compatible with Istio ${version}.`,
    charts: charts('istiod'),
    // Another installation would reset the settings of the first.
    script: 'kubectl get -n istio-system deployment/istiod &> /dev/null || istioctl install -y --set profile=minimal',
  },
  {
    name: "Istio's gateway chart",
    effect:
      "Drydock's own chart creates the gateway, without an autoscaler. Only the values name, labels, replicaCount, service.type and service.ports have an effect.",
    charts: charts('gateway'),
    chartFiles: gatewayChart,
  },
  {
    name: "Istio's ambient mode",
    effect: 'The mesh has sidecars only.',
    charts: charts('ztunnel', 'cni', 'ambient'),
    unavailable: true,
  },
];
