import { expect, test } from 'vitest';
import { addonHints } from './addon-hints.ts';

const fetch = async () => new Response(null, { status: 404 });
const missing = (path: string) => `error: the path "${path}" does not exist\n`;

test.each([
  ['./samples/curl/curl.yaml', missing('./samples/curl/curl.yaml'), /URL https:\S+\d\/samples\/curl\/curl.yaml$/, true],
  ['samples/httpbin', missing('samples/httpbin'), /on the editor\.$/, true],
  ['samples/curly.yaml', missing('samples/curly.yaml'), /^$/, true],
  ['samples/addons', missing('samples/addons'), /istioctl dashboard kiali$/, false],
  ['github.com/kubernetes-sigs/gateway-api.git//config/crd?ref=v1.2.0', 'unreachable', /enable gateway-api$/, false],
  ['ksvc.yaml', 'autoscaling annotations must be put under "spec.template"', /--annotation-revision/, true],
  ['route.yaml', 'no matches for kind "Route" in version "serving.knative.dev/v1"', /enable knative-serving$/, false],
])('the hint after apply -f %s fails', async (file, error, hint, onRealClusters) => {
  const args = ['apply', '-f', file];
  const hints = await addonHints({ fetch }, args, error);
  expect(hints.join()).toMatch(hint);
  expect(await addonHints({ fetch, realCluster: true }, args, error)).toEqual(onRealClusters ? hints : []);
});
