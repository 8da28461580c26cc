// Hints for kubectl commands from Istio's tasks, which assume that the working directory is an unpacked release.

import type { HintContext } from '../addon.ts';

const missingSample =
  /the path "(?:\.\/)?(samples\/(?:bookinfo|httpbin|curl|sleep|helloworld|tcp-echo)(?:\/.*?)?)" does not exist/;
const missingGateway = /gateways\.gateway\.networking\.k8s\.io "[^"]+" not found/;
const release = 'https://raw.githubusercontent.com/istio/istio/release-1.30';

export async function hint({ args, error, installs, realCluster, isEnabled }: HintContext) {
  const path = missingSample.exec(error)?.[1];
  if (path) {
    const alternative = path.endsWith('.yaml') ? `, or use the URL ${release}/${path}` : '.';
    return `Istio's sample files are not bundled. Drop the samples folder of an Istio release on the editor${alternative}`;
  }
  if (realCluster) return undefined;
  if (installs && args.some((arg) => /\bsamples\/addons\b/.test(arg)))
    return "Istio's Kiali, Grafana and Jaeger do not run here, and Prometheus is an add-on: addons enable prometheus. For the built-in service graph and traces, run: istioctl dashboard kiali";
  if (missingGateway.test(error) && (await isEnabled()))
    return "This looked for Gateway API's Gateway. For Istio's, use the short name gw: kubectl get gw";
  return undefined;
}
